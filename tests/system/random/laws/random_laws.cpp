// SPDX-License-Identifier: Apache-2.0
// Draws random configs, and checks the laws between runs (laws.hpp) on each. random_runs compares a run only with
// itself; this program finds numbers that are wrong in the same way each time. CONTRIBUTING.md says how to use it.
#include "system/random/input_files.hpp"
#include "system/random/laws/laws.hpp"
#include "system/random/options.hpp"
#include "system/random/random_config.hpp"
#include "system/random/trial.hpp"

#include <chrono>
#include <cstdio>
#include <exception>
#include <map>
#include <optional>

#include <fmt/format.h>

namespace stakemine::test {
namespace {

namespace fs = std::filesystem;

class RandomLaws {
 public:
  explicit RandomLaws(const LawOptions& options)
      : options_(options),
        schema_(Json::parse(RunningProgram{{"schema"}, "", options.program}.wait().out)),
        runner_(work_ / "case", options.program) {
    write_input_files(work_ / "inputs");
  }

  /// Returns whether all laws hold.
  bool run() {
    const auto end = std::chrono::steady_clock::now() + std::chrono::duration<double>{options_.seconds};
    std::uint64_t cases = 0;
    for (; options_.runs ? cases < *options_.runs : std::chrono::steady_clock::now() < end; ++cases)
      run_case(options_.first + cases);
    for (const Law& law : laws()) fmt::print("{}: holds in {} cases\n", law.name, holds_[law.name]);
    fmt::print("{} configs, {} failures\n", cases, failures_);
    return failures_ == 0;
  }

 private:
  [[nodiscard]] std::optional<LawRun> draw(std::uint64_t number) {
    constexpr std::uint64_t kMaxDrafts = 100;
    constexpr int kMaxRepairs = 20;
    for (std::uint64_t draft = 0; draft < kMaxDrafts; ++draft) {
      RandomConfig config{schema_, options_.seed, number, draft};
      for (int repair = 0; repair <= kMaxRepairs; ++repair) {
        const Outcome outcome = runner_.try_run("base", config.json());
        if (outcome.status == 0) return runner_.result("base");
        if (!is_legal_end(outcome)) {
          fail(number, "the first run", outcome.err);
          return std::nullopt;
        }
        if (!config.repair(outcome.error_lines())) break;
      }
    }
    fail(number, "drawing", "no draft was accepted");
    return std::nullopt;
  }

  void run_case(std::uint64_t number) {
    fs::remove_all(work_ / "case");
    const std::optional<LawRun> base = draw(number);
    if (!base) return;
    for (const Law& law : laws()) {
      try {
        law.check({.runner = runner_, .base = *base, .number = number});
        ++holds_[law.name];
      } catch (const LawDoesNotApply&) {
        continue;
      } catch (const LawIsBroken& broken) {
        fail(number, law.name, broken.how);
      }
    }
  }

  void fail(std::uint64_t number, std::string_view law, const std::string& how) {
    ++failures_;
    const fs::path kept = fs::absolute(options_.keep) / fmt::format("case-{}", number);
    fs::create_directories(kept);
    const auto all = fs::copy_options::recursive | fs::copy_options::overwrite_existing;
    fs::copy(work_ / "inputs", kept.parent_path() / "inputs", all);
    fs::copy(work_ / "case", kept, all);
    fmt::print("FAILURE in case {}, {}: {}\n  kept in {}\n  again: random_laws --seed {} --first {} --runs 1\n", number,
               law, how, kept.string(), options_.seed, number);
    static_cast<void>(std::fflush(stdout));
  }

  const LawOptions& options_;
  ScratchFolder work_;
  ConfigSchema schema_;
  LawRunner runner_;
  std::map<std::string_view, int> holds_;
  int failures_ = 0;
};

}  // namespace
}  // namespace stakemine::test

int main(int argc, char** argv) {
  try {
    const auto options = stakemine::test::parse_law_options(argc, argv);
    return stakemine::test::RandomLaws{options}.run() ? 0 : 1;
  } catch (const std::exception& error) {
    static_cast<void>(std::fprintf(stderr, "random_laws: %s\n", error.what()));
    return 2;
  }
}
