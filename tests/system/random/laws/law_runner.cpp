// SPDX-License-Identifier: Apache-2.0
#include "system/random/laws/law_runner.hpp"

#include "system/random/trial.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <csignal>
#include <fstream>
#include <sstream>

#include <fmt/format.h>

namespace stakemine::test {
namespace {

// The cells of random configs have no commas and no quotes.
Columns read_columns(const std::filesystem::path& file) {
  std::ifstream lines{file};
  std::vector<std::string> names;
  Columns columns;
  for (std::string line; std::getline(lines, line);) {
    std::istringstream cells{line + ','};
    const bool is_header = names.empty();
    std::size_t index = 0;
    for (std::string cell; std::getline(cells, cell, ','); ++index)
      (is_header ? names : columns[names.at(index)]).push_back(cell);
  }
  return columns;
}

void expect_equal_start(const Columns& expected, const Columns& found, const std::string& column) {
  if (!expected.contains(column)) return;
  const std::vector<std::string>& cells = expected.at(column);
  for (std::size_t row = 0; row < cells.size(); ++row)
    if (found.at(column).at(row) != cells[row])
      throw LawIsBroken{fmt::format("{} in row {} is {}, not {}", column, row, found.at(column).at(row), cells[row])};
}

}  // namespace

double LawRun::sum_of(const std::string& group, const std::string& column) const {
  double sum = 0;
  const std::vector<std::string>& groups = miners.at("group");
  for (std::size_t miner = 0; miner < groups.size(); ++miner)
    if (groups[miner] == group) sum += std::stod(miners.at(column).at(miner));
  return sum;
}

double LawRun::last_sent_s(const std::string& group) const {
  double last_s = 0;
  if (history.empty()) return last_s;
  const std::vector<std::string>& workers = history.at("miner");
  for (std::size_t row = 0; row < workers.size(); ++row)
    if (miners.at("group").at(std::stoul(workers[row])) == group)
      last_s = std::max(last_s, std::stod(history.at("sent_s").at(row)));
  return last_s;
}

Outcome LawRunner::try_run(const std::string& name, Json config) const {
  config["report"] = {{"attack_baselines", false}, {"privacy_costs", false}, {"split_pairs", 0}};
  std::filesystem::create_directories(folder_);
  std::filesystem::remove_all(folder_ / name);
  const std::filesystem::path file = folder_ / (name + ".json");
  std::ofstream{file} << config.dump(2) << '\n';
  RunningProgram running{
      {"run", file.string(), "--quiet", "--history", "--threads", "1", "--out", (folder_ / name).string()},
      "",
      program_};
  // A run takes less than a second; only one that will never end takes so long.
  if (!running.ends_within(std::chrono::minutes{1})) running.send(SIGKILL);
  return running.wait();
}

LawRun LawRunner::result(const std::string& name) const {
  const std::filesystem::path model = folder_ / name / "model.json";
  return {.resolved = Json::parse(read_file(folder_ / name / "config.json")),
          .miners = read_columns(folder_ / name / "miners.csv"),
          .rounds = read_columns(folder_ / name / "rounds.csv"),
          .history = read_columns(folder_ / name / "history.csv"),
          .model = std::filesystem::exists(model) ? Json::parse(read_file(model)) : Json{}};
}

LawRun LawRunner::run(const std::string& name, const Json& config) const {
  const Outcome outcome = try_run(name, config);
  if (outcome.status == 0) return result(name);
  if (is_legal_end(outcome)) throw LawDoesNotApply{};
  throw LawIsBroken{fmt::format("{} ended with status {}: {}", name, outcome.status, outcome.err)};
}

void expect_alike(const LawRun& expected, const LawRun& found, double time_factor) {
  const std::vector<std::string>& times = expected.rounds.at("virtual_time_s");
  const std::vector<std::string>& found_times = found.rounds.at("virtual_time_s");
  if (found_times.size() != times.size())
    throw LawIsBroken{fmt::format("there are {} rounds, not {}", found_times.size(), times.size())};
  // Each event is rounded to a nanosecond. Scaled times round in another way, and each transfer that competes with
  // another one can double that difference.
  constexpr double kRoundingS = 2e-6;
  const double relative = time_factor == 1 ? 1e-9 : 1e-6;
  for (std::size_t round = 0; round < times.size(); ++round) {
    const double time_s = time_factor * std::stod(times[round]);
    if (std::abs(std::stod(found_times[round]) - time_s) > kRoundingS + relative * time_s)
      throw LawIsBroken{fmt::format("round {} ends at {} s, not {} s", round + 1, found_times[round], time_s)};
  }
  for (const char* column : {"shards", "reward", "results", "epsilon"})
    expect_equal_start(expected.miners, found.miners, column);
  for (const char* column : {"train_loss", "rejected", "attack_rejected"})
    expect_equal_start(expected.rounds, found.rounds, column);
}

}  // namespace stakemine::test
