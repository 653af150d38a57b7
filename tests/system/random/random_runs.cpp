// SPDX-License-Identifier: Apache-2.0
// Draws random configs of all features and runs each in several ways that must not change its result: on other numbers
// of threads, killed or interrupted and resumed, with a trace, for fewer rounds, by another build of the program.
// CONTRIBUTING.md says how to use it.
#include "system/random/input_files.hpp"
#include "system/random/options.hpp"
#include "system/random/random_config.hpp"
#include "system/random/result_comparison.hpp"
#include "system/random/trial.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <fstream>
#include <optional>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::test {
namespace {

namespace fs = std::filesystem;

Builds builds_of(const Options& options) {
  Builds builds{options.program, options.program, names_of_what_may_differ()};
  if (options.against.empty()) return builds;
  builds.reference = options.against;
  builds.ignored.insert("config.json");  // a newer build may have more fields
  builds.ignored.insert(options.ignored.begin(), options.ignored.end());
  if (!options.digests) builds.ignored.insert("digest");
  return builds;
}

Json schema_of(const std::string& program) {
  RunningProgram running{{"schema"}, "", program};
  return Json::parse(running.wait().out);
}

class RandomRuns {
 public:
  explicit RandomRuns(const Options& options)
      : options_(options), builds_(builds_of(options)), schema_(schema_of(builds_.reference)), usage_(schema_.all()) {
    write_input_files(work_ / "inputs");
  }

  void run() {
    if (options_.only_case) {
      for (std::uint64_t time = 0; time < options_.times; ++time) run_case(*options_.only_case, time);
      return;
    }
    const auto begin = std::chrono::steady_clock::now();
    const auto is_time_left = [&] {
      return std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count() < options_.seconds;
    };
    for (std::uint64_t number = 0; options_.runs ? number < *options_.runs : is_time_left(); ++number)
      for (std::uint64_t time = 0; time < options_.times; ++time) run_case(number, time);
  }

  void print() const {
    for (const auto& [family, members] : usage_.members) {
      std::string line;
      for (const auto& [member, times] : members) line += fmt::format(" {} {},", member, times);
      line.back() = '\n';
      fmt::print("{}:{}", family, line);
    }
    std::string never;
    std::size_t given = 0;
    for (const auto& [field, times] : usage_.fields) {
      if (times > 0) ++given;
      if (times == 0) never += " " + field;
    }
    fmt::print("fields given: {} of {}; never:{}\n", given, usage_.fields.size(), never);
    fmt::print("{} configs ({} drafts refused, {} repairs), {} runs compared, {} signals, {} failures\n", cases_,
               refused_, repairs_, comparisons_, signals_, failures_);
    if (!options_.against.empty()) fmt::print("{} refusals compared, {} lifted\n", refusals_compared_, lifted_);
    fmt::print("[figure] comparisons: {}\n", comparisons_);
  }
  [[nodiscard]] bool has_failed() const { return failures_ > 0; }

 private:
  // Until a draft is accepted, its reference has run.
  std::optional<std::pair<Trial, Json>> draw(std::uint64_t number) {
    constexpr std::uint64_t kMostDrafts = 100;
    constexpr int kMostRepairs = 20;
    for (std::uint64_t draft = 0; draft < kMostDrafts; ++draft) {
      RandomConfig config{schema_, options_.seed, number, draft};
      for (int repair = 0; repair <= kMostRepairs; ++repair) {
        Trial trial{folder_of(number), config.json(), builds_};
        const Outcome outcome = trial.run_reference();
        if (outcome.status == 0) return std::pair{std::move(trial), config.json()};
        if (!is_legal_end(outcome)) {
          fail(number, config.json(), "the first run", fmt::format("status {}: {}", outcome.status, outcome.err));
          return std::nullopt;
        }
        if (const std::string wrong = compare_refusal(trial, outcome); !wrong.empty()) {
          report_failure(number, "a refusal", wrong);
          return std::nullopt;
        }
        if (!config.repair(outcome.error_lines())) break;
        ++repairs_;
      }
      ++refused_;
    }
    report_failure(number, "drawing", "no draft was accepted");
    return std::nullopt;
  }

  [[nodiscard]] std::string compare_refusal(const Trial& trial, const Outcome& reference) {
    if (options_.against.empty() || reference.status != 2) return "";
    const bool is_lifted = std::ranges::any_of(
        options_.lifted, [&](const std::string& words) { return reference.err.find(words) != std::string::npos; });
    ++(is_lifted ? lifted_ : refusals_compared_);
    return is_lifted ? "" : trial.compare_refusal(reference);
  }

  void run_case(std::uint64_t number, std::uint64_t time) {
    auto drawn = draw(number);
    if (!drawn) return;
    auto& [trial, config] = *drawn;
    ++cases_;
    schema_.count(config, usage_);
    if (!options_.write.empty()) return write_case(number, config);
    for (const Variation variation : variations(number)) {
      const KeyedRandom random{options_.seed, Purpose::test, number, time};
      ++comparisons_;
      const std::string wrong = trial.try_variation(variation, random);
      if (!wrong.empty()) fail(number, config, name_of(variation), wrong, variation);
    }
    signals_ += trial.signals_sent();
    fs::remove_all(folder_of(number));
  }

  void write_case(std::uint64_t number, const Json& config) const {
    const fs::path all = options_.write, folder = all / folder_of(number).filename();
    if (!fs::exists(all / "inputs")) write_input_files(all / "inputs");
    fs::create_directories(folder);
    std::ofstream{folder / "config.json"} << config.dump(2) << '\n';
  }

  // Other threads always, and the others in turn.
  [[nodiscard]] std::vector<Variation> variations(std::uint64_t number) const {
    if (!options_.against.empty()) return {Variation::other_build};
    constexpr std::array kOthers{Variation::kills, Variation::fewer_rounds, Variation::kills, Variation::interrupts,
                                 Variation::trace};
    return {Variation::threads, kOthers.at(number % kOthers.size())};
  }

  // Returns the folder in which the case is kept.
  fs::path report_failure(std::uint64_t number, std::string_view way, const std::string& wrong) {
    ++failures_;
    const fs::path kept = fs::absolute(options_.keep) / fmt::format("case-{}", number);
    fs::remove_all(kept);
    fs::create_directories(kept);
    const auto all = fs::copy_options::recursive | fs::copy_options::overwrite_existing;
    fs::copy(work_ / "inputs", kept.parent_path() / "inputs", all);
    fs::copy(folder_of(number), kept, all);
    fmt::print("FAILURE in case {}, {}: {}\n  kept in {}\n  again: {}\n", number, way, wrong, kept.string(),
               replay_command(number));
    std::fflush(stdout);
    return kept;
  }

  void fail(std::uint64_t number, const Json& config, std::string_view way, const std::string& wrong,
            std::optional<Variation> variation = std::nullopt) {
    const fs::path kept = report_failure(number, way, wrong);
    std::uint64_t tried = 0;
    const auto still_fails = [&](const Json& candidate) {
      return (!options_.smaller || tried++ < *options_.smaller) && fails(candidate, number, variation);
    };
    const Json smaller = smaller_config(config, still_fails, std::chrono::minutes{1});
    std::ofstream{kept / "smaller.json"} << smaller.dump(2) << '\n';
    fmt::print("  smaller.json: {}\n", smaller.dump());
    std::fflush(stdout);
  }

  [[nodiscard]] bool fails(const Json& config, std::uint64_t number, std::optional<Variation> variation) const {
    Trial trial{work_ / "smaller", config, builds_};
    const Outcome reference = trial.run_reference();
    if (reference.status != 0 || !variation) return !variation && reference.status != 0 && !is_legal_end(reference);
    // Signals come at other moments each time.
    const bool has_signals = *variation == Variation::kills || *variation == Variation::interrupts;
    for (std::uint64_t time = 0; time < (has_signals ? 5 : 1); ++time) {
      fs::remove_all(work_ / "smaller" / name_of(*variation));
      if (!trial.try_variation(*variation, {options_.seed, Purpose::test, number, time}).empty()) return true;
    }
    return false;
  }

  [[nodiscard]] std::string replay_command(std::uint64_t number) const {
    std::string command =
        fmt::format("random_runs --seed {} --case {} --program {}", options_.seed, number, options_.program);
    if (!options_.against.empty()) command += " --against " + options_.against;
    if (options_.digests) command += " --digests";
    if (!options_.ignored.empty()) command += fmt::format(" --ignore {}", fmt::join(options_.ignored, ","));
    for (const std::string& words : options_.lifted) command += fmt::format(" --lifted '{}'", words);
    return command;
  }
  [[nodiscard]] fs::path folder_of(std::uint64_t number) const { return work_ / fmt::format("case-{}", number); }

  const Options& options_;
  Builds builds_;
  ScratchFolder work_;
  ConfigSchema schema_;
  Usage usage_;
  std::uint64_t cases_ = 0, comparisons_ = 0, refused_ = 0, repairs_ = 0, failures_ = 0;
  std::uint64_t refusals_compared_ = 0, lifted_ = 0;
  int signals_ = 0;
};

}  // namespace
}  // namespace stakemine::test

int main(int argc, char** argv) {
  const auto options = stakemine::test::parse_run_options(argc, argv);
  stakemine::test::RandomRuns runs{options};
  runs.run();
  runs.print();
  return runs.has_failed() ? 1 : 0;
}
