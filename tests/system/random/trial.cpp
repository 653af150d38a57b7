// SPDX-License-Identifier: Apache-2.0
#include "system/random/trial.hpp"

#include "system/random/result_comparison.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::test {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::json;

// A run takes less than a second; only one that will never end takes so long.
constexpr std::chrono::minutes kMostTime{1};
constexpr int kInterrupted = 130;

Outcome run_to_end(const std::string& program, const std::vector<std::string>& arguments) {
  RunningProgram running{arguments, "", program};
  if (!running.ends_within(kMostTime)) running.send(SIGKILL);
  return running.wait();
}

std::string told(const Outcome& outcome) {
  const std::string how = outcome.status < 0 ? fmt::format("ended by signal {}", -outcome.status)
                                             : fmt::format("ended with status {}", outcome.status);
  return outcome.err.empty() ? how : fmt::format("{}: {}", how, outcome.error_lines().front());
}

// The JSON pointers that the errors name.
std::set<std::string> refused_places(const Outcome& outcome) {
  std::set<std::string> places;
  for (const std::string& line : outcome.error_lines())
    if (const std::size_t begin = line.find(": /"); begin != std::string::npos && !line.starts_with("warning"))
      places.insert(line.substr(begin + 2, line.find(": ", begin + 2) - begin - 2));
  return places;
}

// An asynchronous run may end before a late miner responds. Then nothing happens to the response.
// Its last round also has the bytes of the updates that only later rounds would take.
std::string asynchronous_difference(const fs::path& longer, const fs::path& shorter, std::uint64_t rounds) {
  std::set<std::string> ignored{"lost_messages", "retransmissions", "duplicates"};
  if (std::string found = difference_at_start(longer, shorter, rounds - 1, ignored); !found.empty()) return found;
  if (number_in_table(shorter, "bytes", rounds) < number_in_table(longer, "bytes", rounds))
    return "the last round has fewer bytes than in a longer run";
  ignored.insert("bytes");
  return difference_at_start(longer, shorter, rounds, ignored);
}

}  // namespace

bool is_legal_end(const Outcome& outcome) {
  constexpr std::array<std::string_view, 3> kNobodyCanWork{"no miner can get work", "no miner can work",
                                                           // Only in builds before 0.5.0:
                                                           "received no update within /exchange/wait"};
  return outcome.status == 2 ||
         (outcome.status == 1 && std::ranges::any_of(kNobodyCanWork, [&](std::string_view reason) {
            return outcome.err.find(reason) != std::string::npos;
          }));
}

std::string_view name_of(Variation variation) {
  switch (variation) {
    case Variation::threads:
      return "threads";
    case Variation::trace:
      return "trace";
    case Variation::kills:
      return "kills";
    case Variation::interrupts:
      return "interrupts";
    case Variation::fewer_rounds:
      return "fewer_rounds";
    case Variation::other_build:
      return "other_build";
  }
  return "";
}

Trial::Trial(fs::path folder, const Json& config, const Builds& builds)
    : folder_(std::move(folder)),
      builds_(builds),
      rounds_(config.value("rounds", std::uint64_t{1})),
      is_asynchronous_(config.value("/protocol/mode"_json_pointer, "") == "asynchronous"),
      noise_depends_on_rounds_(config.contains("/privacy/budget"_json_pointer) &&
                               !config.contains("/privacy/noise_multiplier"_json_pointer)),
      skips_evaluations_(config.contains("/task/evaluation/every"_json_pointer)),
      may_stop_early_(config.contains("stop_when")) {
  fs::remove_all(folder_);
  fs::create_directories(folder_);
  std::ofstream{folder_ / "config.json"} << config.dump(2) << '\n';
}

std::vector<std::string> Trial::arguments(const std::string& name, std::uint64_t threads) const {
  return {"run",   (folder_ / "config.json").string(), "--quiet", "--threads", std::to_string(threads),
          "--out", (folder_ / name).string()};
}

Outcome Trial::run_reference() {
  const auto begin = std::chrono::steady_clock::now();
  Outcome outcome = run_to_end(builds_.reference, arguments("reference", 1));
  duration_ = std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::steady_clock::now() - begin);
  return outcome;
}

std::string Trial::compare_refusal(const Outcome& reference) const {
  const Outcome tested = run_to_end(builds_.tested, arguments("refused", 1));
  const std::set<std::string> expected = refused_places(reference), found = refused_places(tested);
  if (tested.status != 2) return fmt::format("{}, but the other build {}", told(tested), told(reference));
  const bool have_lines = reference.err.find("config.json: /") == std::string::npos;
  if (found == expected || (have_lines && !found.empty() && std::ranges::includes(expected, found))) return "";
  return fmt::format("refuses {} instead of {}", fmt::join(found, ", "), fmt::join(expected, ", "));
}

std::string Trial::compare(const std::string& name, const std::set<std::string>& ignored) const {
  const std::vector<std::string> differences = result_differences(folder_ / "reference", folder_ / name, ignored);
  return fmt::format("{}", fmt::join(differences, "; "));
}

std::string Trial::try_variation(Variation variation, KeyedRandom random) {
  const std::string name{name_of(variation)};
  constexpr std::uint64_t kMostThreads = 8;
  if (variation == Variation::kills)
    return run_disturbed(name, {SIGKILL, 1 + static_cast<int>(random.below(4))}, random);
  if (variation == Variation::interrupts)
    return run_disturbed(name, {SIGINT, 1 + static_cast<int>(random.below(2))}, random);
  if (variation == Variation::fewer_rounds) return compare_fewer_rounds(random);
  const bool is_other = variation == Variation::other_build;
  std::vector<std::string> words = arguments(name, is_other ? 1 : 2 + random.below(kMostThreads - 1));
  if (variation == Variation::trace) words.push_back("--trace");
  if (const Outcome outcome = run_to_end(builds_.tested, words); outcome.status != 0) return told(outcome);
  return compare(name, is_other ? builds_.ignored : names_of_what_may_differ());
}

std::string Trial::run_disturbed(const std::string& name, Disturbance disturbance, KeyedRandom& random) {
  std::string how_to_go_on;
  while (true) {
    std::vector<std::string> words = arguments(name, 1 + random.below(4));
    words.insert(words.end(), {"--checkpoint-every", "0"});
    if (!how_to_go_on.empty()) words.push_back(how_to_go_on);
    RunningProgram running{words, "", builds_.tested};
    const auto moment = std::chrono::milliseconds{random.below(static_cast<std::uint64_t>(duration_.count()) + 10)};
    const bool is_disturbed = disturbance.times > 0 && !running.ends_within(moment);
    if (is_disturbed) {
      running.send(disturbance.signal);
      --disturbance.times;
      ++signals_sent_;
    }
    if (!running.ends_within(kMostTime)) running.send(SIGKILL);
    const Outcome outcome = running.wait();
    if (outcome.status == 0) break;
    // A signal that comes before the program listens ends it at once.
    const bool is_cut_off = outcome.status == -disturbance.signal || outcome.status == kInterrupted;
    // An interrupted run of which no round was finished may have nothing to go on from.
    const bool has_nothing_saved = how_to_go_on == "--resume" && outcome.status == 2 && disturbance.signal == SIGINT;
    if (!(is_disturbed && is_cut_off) && !has_nothing_saved) return told(outcome);
    how_to_go_on = has_nothing_saved ? "--force" : "--resume";
  }
  if (fs::exists((folder_ / name).string() + ".checkpoints")) return "leaves its checkpoints behind";
  return compare(name, names_of_what_may_differ());
}

std::string Trial::compare_fewer_rounds(KeyedRandom& random) const {
  if (rounds_ < 2 || noise_depends_on_rounds_ || skips_evaluations_ || may_stop_early_) return "";
  const std::string name{name_of(Variation::fewer_rounds)};
  const std::uint64_t fewer = 1 + random.below(rounds_ - 1);
  std::vector<std::string> words = arguments(name, 1);
  words.insert(words.end(), {"--rounds", std::to_string(fewer)});
  const Outcome outcome = run_to_end(builds_.tested, words);
  if (outcome.status == 2) return "";  // the config names a later round
  if (outcome.status != 0) return told(outcome);
  const fs::path longer = folder_ / "reference" / "rounds.csv", shorter = folder_ / name / "rounds.csv";
  const std::string difference = is_asynchronous_ ? asynchronous_difference(longer, shorter, fewer)
                                                  : difference_at_start(longer, shorter, fewer, {});
  return difference.empty() ? "" : fmt::format("rounds.csv of {} rounds: {}", fewer, difference);
}

namespace {

// Breadth first, so that whole sections come before what is in them.
std::vector<Json::json_pointer> places_of(const Json& config) {
  std::vector<Json::json_pointer> places{Json::json_pointer{}};
  for (std::size_t i = 0; i < places.size(); ++i) {
    const Json::json_pointer around = places[i];
    const Json& value = config.at(around);
    if (value.is_object())
      for (const auto& [key, inner] : value.items()) places.push_back(around / key);
    if (value.is_array())
      for (std::size_t k = 0; k < value.size(); ++k) places.push_back(around / k);
  }
  places.erase(places.begin());
  return places;
}

Json without(Json config, const Json::json_pointer& place) {
  Json& around = config.at(place.parent_pointer());
  if (around.is_array()) {
    around.erase(std::stoul(place.back()));
  } else {
    around.erase(place.back());
  }
  return config;
}

}  // namespace

Json smaller_config(Json config, const std::function<bool(const Json&)>& still_fails, std::chrono::seconds time) {
  const auto end = std::chrono::steady_clock::now() + time;
  std::vector<Json::json_pointer> places = places_of(config);
  for (std::size_t i = 0; i < places.size() && std::chrono::steady_clock::now() < end;) {
    Json candidate = without(config, places[i]);
    if (still_fails(candidate)) {
      config = std::move(candidate);
      places = places_of(config);
    } else {
      ++i;
    }
  }
  return config;
}

}  // namespace stakemine::test
