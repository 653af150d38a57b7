// SPDX-License-Identifier: Apache-2.0
/// Runs a network on threads and checks each run: against its replay on one thread, and against the laws of a round.
///
/// In half of the recorded runs, nodes pause at random to provoke races. The test checks the runs with pauses, but does
/// not measure their speed. If timing can change the result, the test tries several values of `delay_scale`. Some
/// deadlines then expire while miners are computing. If a history of synchronous rounds is long, the checker reads it
/// in parts, and skips the checks of totals over the whole run. A recorded run ends early after 4,096 rounds or 12
/// million events. The end of the test's duration also stops the run, but only after the run has lasted 5 s. An
/// asynchronous run also ends when its history has a million rows.
#pragma once

#include "stakemine/stress/stress.hpp"

#include "stress/checked_history.hpp"
#include "stress/node_watch.hpp"
#include "stress/recording_text.hpp"
#include "stress/simulate_trial.hpp"
#include "stress/time_limit.hpp"
#include "tasks/loaded_data.hpp"

namespace stakemine::stress {

class NetworkTrials {
 public:
  /// Simulates the network once. \param config has nothing that needs simulated time. \param options, \param verdicts
  /// must outlive this. \param longest_s the simulation ends with the round that fills this time, and so do all runs.
  NetworkTrials(experiment::ExperimentConfig config, const StressOptions& options, Verdicts& verdicts,
                double longest_s = kNoTimeLimit);

  /// How the run with this number, from 0, should differ from the config.
  [[nodiscard]] RunVariation variation(std::uint64_t run) const;
  /// So many runs in a row have each kind once: with random faults, recorded, and batched.
  [[nodiscard]] std::uint64_t kinds() const { return 1U + (can_batch_ ? 1U : 0U) + (options_.chaos ? 1U : 0U); }
  /// Whether the speed of such a run is that of `run --clock wall`, as far as the test has such runs.
  [[nodiscard]] bool is_measured(const RunVariation& variation) const;
  /// Makes one run and checks it. \param options for the run on threads. \param longest_s it ends with the round in
  /// which so much time has passed, unless it is batched.
  void run(const RunVariation& variation, experiment::SimulateOptions options, double longest_s, StressCell& cell);
  /// Checks a recorded run again.
  void replay(std::string_view text, const experiment::SimulateOptions& options, StressCell& cell);

  /// The rounds that a run may have.
  [[nodiscard]] Round most_rounds() const { return last_step_ ? simulated_.summary.rounds : config_.rounds; }
  /// What the finished runs have left unchecked.
  [[nodiscard]] std::vector<std::string> unchecked() const;
  /// Whether that is so because they were too few, or had to end early.
  [[nodiscard]] bool lacked_time() const { return runs_ < kinds() || (!has_whole_run_ && has_timed_out_); }

  /// Whether a run has done something since the last call, or waits for a timer. For one other thread.
  [[nodiscard]] bool is_alive();
  [[nodiscard]] const experiment::RunResult& simulated() const { return simulated_; }
  [[nodiscard]] double longest_round_s() const { return longest_round_s_; }
  [[nodiscard]] tasks::LoadedData& data() { return data_; }

 private:
  using Ending = TrialEnding;
  [[nodiscard]] experiment::ExperimentConfig prepare(const RunVariation& variation);
  [[nodiscard]] NodePauses pauses_of(const RunVariation& variation) const;
  [[nodiscard]] Ending play(const experiment::ExperimentConfig& config, experiment::SimulateOptions options);
  /// Replays the recorded run on one thread. Returns nothing if the replay differs from the recording.
  [[nodiscard]] std::optional<Ending> play_again(experiment::ExperimentConfig config,
                                                 const experiment::SimulateOptions& options);
  [[nodiscard]] std::function<bool()> end_of_recorded_run(const CheckedHistory& history, double longest_s);
  /// Replays the recorded run on one thread, and checks its books. Returns the error that only the run on threads had,
  /// which may be empty. Returns nothing if the test was stopped.
  [[nodiscard]] std::optional<std::string> check_by_replay(const experiment::ExperimentConfig& config,
                                                           const Ending& real, CheckedHistory& history,
                                                           const experiment::SimulateOptions& options);
  void compare_with_simulation();
  void check_books(const experiment::ExperimentConfig& config, const Ending& ending, CheckedHistory& history);

  experiment::ExperimentConfig config_;
  const StressOptions& options_;
  Verdicts& verdicts_;
  bool timing_decides_, can_batch_;
  tasks::LoadedData data_;
  protocol::Recording expected_, recording_;
  experiment::RunResult simulated_;
  double longest_round_s_ = 0, usual_pace_ = 0;
  std::uint64_t events_seen_ = 0;
  std::optional<std::uint64_t> last_step_;  // the call of Recording::has_enough that has ended the simulation
  bool is_cut_short_ = false;               // whether the latest run was ended before its last round
  // Of the runs that were checked:
  std::uint64_t runs_ = 0;
  Round most_recorded_rounds_ = 0;
  bool has_whole_run_ = false, has_timed_out_ = false, has_long_history_ = false;
};

}  // namespace stakemine::stress
