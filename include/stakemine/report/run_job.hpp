// SPDX-License-Identifier: Apache-2.0
/// Runs a config, from its data to its run directory. The command line, pages and other languages start runs with it.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"
#include "stakemine/experiment/simulate.hpp"

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

namespace stakemine::report {

/// Says what to do if the run directory exists already.
enum class RunStart {
  fresh,    ///< refuse
  replace,  ///< start again; files of the user stay
  resume,   ///< continue an interrupted run, with bit-identical results
};

struct RunJobOptions {
  /// The run directory. Empty: a new one below `runs`, named after the config. nullopt: no files are written.
  std::optional<std::filesystem::path> out;
  RunStart start = RunStart::fresh;
  bool writes_trace = false;  ///< trace.json for ui.perfetto.dev; virtual clock only
  double checkpoint_every_s = 30;
  std::optional<double> time_limit_s = {};           ///< real time after which the run is interrupted
  std::optional<double> target_accuracy = {};        ///< the summary says when the test accuracy reached it
  std::vector<Round> wanted_rounds = {};             ///< ascending; the result always contains them
  std::vector<std::string> command_line = {};        ///< for the manifest
  experiment::ProgressObserver* progress = nullptr;  ///< may be null
  /// Receives messages for the user, one line each; may be empty.
  std::function<void(const std::string& line)> notify = {};
  std::vector<protocol::RoundObserver*> observers = {};  ///< observe the rounds of the main run
  /// All of these run a job with the same config. Only the first may have `out` and may be stopped.
  Ranks* ranks = &Ranks::single();
  /// Writes history.csv, with a row for each assignment; virtual clock only. Without `out`, RunResult::history has it.
  bool writes_history = false;
  std::vector<std::string> python_code = {};  ///< for the manifest
};

struct RunJobResult {
  experiment::RunResult result;
  std::filesystem::path target;     ///< the requested run directory; empty: none
  std::filesystem::path directory;  ///< with the result; not `target` if something else took that name
  bool was_complete = false;        ///< the run was already complete; `result` is read from its directory
  bool has_checkpoints = false;     ///< whether the interrupted run can be resumed
};

/// A run with its directory. Several jobs may run at once in a process, each with its own threads.
class RunJob {
 public:
  /// Checks the options and locks the run directory. \throws UserError for options that
  /// do not fit the config or the content of the directory; nothing is written then.
  RunJob(experiment::ExperimentConfig network, RunJobOptions options);
  ~RunJob();

  /// The job's own config, completed as experiment::simulate() does.
  [[nodiscard]] const experiment::ExperimentConfig& config() const;

  /// Runs, and writes the run directory. If `stop` is requested, the finished rounds are kept. \throws UserError for
  /// bad data, RunError if the run or the disk fails.
  [[nodiscard]] RunJobResult run(std::stop_token stop = {});

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace stakemine::report
