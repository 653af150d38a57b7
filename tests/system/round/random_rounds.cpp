// SPDX-License-Identifier: Apache-2.0
// Runs the program on random configs, and gives each folder to the checker (docs/internals/checks.md).
#include "stress/without_simulated_time.hpp"
#include "support/program.hpp"
#include "system/round/round_cases.hpp"
#include "system/round/stored_tables.hpp"

#include <fstream>
#include <map>
#include <stdexcept>
#include <thread>

#include <fmt/core.h>

namespace stakemine::test {
namespace {

using Flags = std::map<std::string, std::string>;

Flags read_flags(std::span<char*> words) {
  Flags flags{{"--seed", "1"},
              {"--cases", "200"},
              {"--case", ""},
              {"--folder", ""},
              {"--stress", ""},
              {"--program", STAKEMINE_PROGRAM},
              {"--keep", "random_rounds.failures"}};
  for (std::size_t word = 1; word < words.size(); word += 2) {
    if (!flags.contains(words[word]) || word + 1 == words.size())
      throw std::invalid_argument(
          "usage: random_rounds [--seed N] [--cases N | --case N | --folder RUN] [--stress SECONDS] [--program FILE] "
          "[--keep DIR]");
    flags[words[word]] = words[word + 1];
  }
  return flags;
}

struct CaseResult {
  bool is_checked = false;
  std::map<std::string, std::string> failures;  ///< the first example of each kind
  std::map<std::string, std::uint64_t> counts;
};

CaseResult check_folder(const experiment::ExperimentConfig& config, const std::string& folder) {
  CaseResult result;
  const auto tables = read_stored_tables(folder);
  const auto report = stress::checker::check_rounds(config, tables);
  result.is_checked = true;
  for (const auto& violation : report.violations)
    result.failures.emplace(fmt::format("{}: {}", law_name(violation.law), violation.rule), violation.text());
  for (const auto& [law, count] : report.exercised) result.counts[fmt::format("checks of {}", law_name(law))] = count;
  for (const auto& row : tables.history)
    ++result.counts[fmt::format("rows {}", stress::checker::kOutcomeNames.at(static_cast<std::size_t>(row.outcome)))];
  return result;
}

CaseResult run_case(const RoundCase& drawn, const std::string& program) {
  CaseResult result;
  const auto config = drawn.config();
  if (!config) return result;
  const ScratchFolder scratch;
  const std::string file = scratch.write("case.json", experiment::resolved_text(*config)), folder = scratch / "run";
  RunningProgram running{{"run", file, "--history", "--quiet", "--out", folder}, "", program};
  if (!running.ends_within(std::chrono::minutes{2})) running.send(SIGKILL);
  const Outcome outcome = running.wait();
  if ((outcome.status == 0 || outcome.status == 1) && std::filesystem::exists(folder + "/summary.json"))
    return check_folder(*config, folder);
  if (outcome.status == 2 && outcome.err.find("case.json") != std::string::npos) {
    ++result.counts["cases that were refused with their data or links"];
  } else if (outcome.err.find("no round could be finished") != std::string::npos) {
    ++result.counts["cases without a finished round"];
  } else {
    result.failures.emplace(fmt::format("the program ends with status {}", outcome.status), outcome.err);
  }
  return result;
}

// Leaves out each part without which the case still fails in this way.
RoundCase shrink(RoundCase drawn, const std::string& kind, const std::string& program) {
  for (std::size_t part = drawn.parts.size(); part-- > 0;) {
    RoundCase smaller = drawn;
    smaller.parts.erase(smaller.parts.begin() + static_cast<std::ptrdiff_t>(part));
    if (run_case(smaller, program).failures.contains(kind)) drawn = smaller;
  }
  return drawn;
}

std::string keep(const RoundCase& drawn, const Flags& flags, const std::string& name) {
  std::filesystem::create_directories(flags.at("--keep"));
  std::string path = fmt::format("{}/{}-{}.json", flags.at("--keep"), flags.at("--seed"), name);
  if (const auto config = drawn.config()) std::ofstream{path} << experiment::resolved_text(*config);
  return path;
}

void show_smallest(const RoundCase& drawn, const std::string& kind, const Flags& flags, const std::string& name) {
  const RoundCase smallest = shrink(drawn, kind, flags.at("--program"));
  fmt::print("{}\n  {}\n ", keep(smallest, flags, name), run_case(smallest, flags.at("--program")).failures[kind]);
  for (const std::string& change : smallest.changes()) fmt::print(" {}", change);
  fmt::print("\n");
  (void)std::fflush(stdout);
}

void print_tally(const std::map<std::string, std::vector<std::uint64_t>>& failing) {
  constexpr std::size_t kShown = 6;
  for (const auto& [kind, numbers] : failing) {
    fmt::print("{:9} FAILED {}; cases", numbers.size(), kind);
    for (const auto number : std::span{numbers}.first(std::min(kShown, numbers.size()))) fmt::print(" {}", number);
    fmt::print("\n");
  }
}

bool cases_pass(const Flags& flags) {
  const bool is_single = !flags.at("--case").empty();
  const std::uint64_t first = is_single ? std::stoull(flags.at("--case")) : 0;
  const std::uint64_t cases = is_single ? 1 : std::stoull(flags.at("--cases"));
  std::map<std::string, std::uint64_t> counts;
  std::map<std::string, std::vector<std::uint64_t>> failing;
  std::uint64_t checked = 0, with_pair = 0;
  for (std::uint64_t number = first; number < first + cases; ++number) {
    const RoundCase drawn = draw_round_case(std::stoull(flags.at("--seed")), number);
    const CaseResult result = run_case(drawn, flags.at("--program"));
    checked += result.is_checked ? 1 : 0;
    with_pair += result.is_checked && drawn.has_pair ? 1 : 0;
    for (const auto& [name, count] : result.counts) counts[name] += count;
    if (is_single || !result.failures.empty()) keep(drawn, flags, std::to_string(number));
    for (const auto& [kind, example] : result.failures) {
      failing[kind].push_back(number);
      if (failing[kind].size() == 1)
        show_smallest(drawn, kind, flags, fmt::format("{}-small{}", number, failing.size()));
    }
  }
  fmt::print("{} of {} cases were checked, {} with an accepted pair. {} cases try all pairs.\n", checked, cases,
             with_pair, feature_pairs());
  for (const auto& [name, count] : counts) fmt::print("{:9} {}\n", count, name);
  print_tally(failing);
  return failing.empty() && 4 * checked >= 3 * cases;
}

// Real threads do not repeat a failure, so its folder is kept instead of a smaller config.
bool stress_tests_pass(const Flags& flags) {
  const std::jthread busy{[](const std::stop_token& stop) {
    while (!stop.stop_requested()) {
    }
  }};
  const std::uint64_t wanted = std::stoull(flags.at("--cases"));
  std::uint64_t tests = 0, alarms = 0;
  for (std::uint64_t number = 0; tests < wanted && number < 10 * wanted; ++number) {
    const RoundCase drawn = draw_round_case(std::stoull(flags.at("--seed")), number);
    const auto config = drawn.config();
    if (!config || !stress::left_out_of(*config).empty()) continue;
    const std::string file = keep(drawn, flags, std::to_string(number)), folder = file + ".stress";
    std::vector<std::string> words{
        "stress",  file,    "--duration", flags.at("--stress"), "--threads", std::to_string(2 + number % 3),
        "--force", "--out", folder};
    if (number % 4 == 0) words.insert(words.end(), {"--chaos", std::to_string(number)});
    RunningProgram running{words, "", flags.at("--program")};
    if (!running.ends_within(std::chrono::minutes{2})) running.send(SIGKILL);
    const Outcome outcome = running.wait();
    const bool is_sound = outcome.status != 2 && outcome.err.find("no round could be finished") == std::string::npos;
    tests += is_sound ? 1 : 0;
    if (is_sound && outcome.status != 0) {
      ++alarms;
      fmt::print("{}: status {}\n{}{}\n", file, outcome.status, outcome.out, outcome.err);
    } else {
      std::filesystem::remove_all(folder);
      std::filesystem::remove(file);
    }
  }
  fmt::print("{} of {} stress tests beside a busy process have failed.\n", alarms, tests);
  return alarms == 0 && tests == wanted;
}

bool folder_passes(const std::string& folder) {
  const auto report =
      stress::checker::check_rounds(experiment::read_config(folder + "/config.json"), read_stored_tables(folder));
  for (const auto& violation : report.violations) fmt::print("{}\n", violation.text());
  return report.violations.empty();
}

}  // namespace
}  // namespace stakemine::test

int main(int count, char** words) {
  namespace test = stakemine::test;
  try {
    const auto flags = test::read_flags({words, static_cast<std::size_t>(count)});
    if (!flags.at("--stress").empty()) return test::stress_tests_pass(flags) ? 0 : 1;
    if (!flags.at("--folder").empty()) return test::folder_passes(flags.at("--folder")) ? 0 : 1;
    return test::cases_pass(flags) ? 0 : 1;
  } catch (const std::exception& error) {
    (void)std::fprintf(stderr, "%s\n", error.what());
    return 2;
  }
}
