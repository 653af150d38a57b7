// SPDX-License-Identifier: Apache-2.0
/// Tests the engine with a load or a network, for each number of nodes and threads: `stakemine stress`.
#pragma once

#include "stakemine/report/config_files.hpp"
#include "stakemine/report/run_directory.hpp"
#include "stakemine/report/stress_report.hpp"

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

namespace stakemine::report {

inline constexpr std::uint64_t kMostStressThreads = 1024;
inline constexpr std::uint64_t kMostStressRepetitions = 1000;
inline constexpr double kShortestStress_s = 1e-3;

struct StressJobResult;

struct StressJobOptions {
  /// When each test ends. Either of them replaces both values of a stress file.
  std::optional<double> duration_s{};
  std::optional<std::uint64_t> messages{};
  std::vector<std::uint64_t> nodes{}, threads{};  ///< empty: as the config says; 0 threads: one per core
  std::optional<std::uint64_t> chaos_seed{};      ///< disturbs the threads at random
  std::vector<std::string> limits{};              ///< conditions under which a test fails, such as "p99 > 1 ms"
  /// The folder. Empty: a new one below `runs`, named after the config. nullopt: no files are written.
  std::optional<std::filesystem::path> out{};
  Overwrite overwrite = Overwrite::refuse;
  std::vector<std::string> command_line{};  ///< for the manifest
  /// Each function may be empty. `progress` is called ten times per second, on another thread.
  std::function<void(const std::string& line)> progress{};
  std::function<void(const stress::StressCell& cell)> cell_finished{};
  std::function<void(const std::string& line)> notify{};  ///< receives messages for the user, on any thread
  std::filesystem::path replay{};  ///< the recording.csv of a failed test of a network, to replay only that run
  std::uint64_t repetitions = 1;   ///< of each test, to show how much its rate and its percentiles vary
  /// If a user's own C++ work crashes or hangs, run() cannot return. It writes the folder, calls this on another
  /// thread, and ends the process with status 1. Empty: the conclusion goes to the standard error stream.
  std::function<void(const StressJobResult& result)> before_exit{};
};

struct StressJobResult {
  StressReport report{};
  Manifest manifest{};
  std::string config{};               ///< JSON with all defaults
  std::filesystem::path target{};     ///< the requested folder; empty: none
  std::filesystem::path directory{};  ///< with the result; not `target` if something else took that name

  /// Whether all invariants and limits held, as far as they were checked (StressCell::unchecked).
  [[nodiscard]] bool passed() const { return report.clean() && report.failed_limits.empty(); }
};

class StressJob {
 public:
  /// Reads the config, checks the options and locks the folder. \throws UserError; nothing is written then.
  StressJob(const ConfigInput& input, StressJobOptions options);
  /// The same for a network that was read already. It is a template, so that a list in braces is a ConfigInput.
  template <std::same_as<experiment::ExperimentConfig> Network>
  StressJob(const Network& network, StressJobOptions options)
      : StressJob({.file = network.file, .network = std::make_shared<Network>(network)}, std::move(options)) {}
  ~StressJob();

  /// Runs the tests and writes the folder. If `stop` is requested, what was measured is kept. Call it once. If the
  /// engine is stuck, the process ends (stress::StressOptions::patience).
  [[nodiscard]] StressJobResult run(const std::stop_token& stop = {});

 private:
  struct State;
  std::unique_ptr<State> state_;
};

/// The text for a terminal: the answer, the table, and what was checked.
[[nodiscard]] std::string stress_conclusion(const StressReport& report);

}  // namespace stakemine::report
