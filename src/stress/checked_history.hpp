// SPDX-License-Identifier: Apache-2.0
/// Collects the history of a run, and gives it to the checker of rounds.
#pragma once

#include "stakemine/experiment/simulate.hpp"
#include "stakemine/protocol/round_history.hpp"
#include "stakemine/stress/verdicts.hpp"

#include "stress/checker/round_checker.hpp"

#include <span>

namespace stakemine::stress {

class CheckedHistory final : public protocol::HistoryObserver, public protocol::RoundObserver {
 public:
  /// A run with more assignments cannot be checked as a whole, because that would take too much memory.
  static constexpr std::size_t kMostRows = 1'000'000;

  /// Lets it observe a run that has no real time, and check a long one round by round. Rules about the whole run are
  /// then left out. \param config, \param verdicts must outlive the run. \param time_factor as for check().
  void follow(const experiment::ExperimentConfig& config, experiment::SimulateOptions& run, Verdicts& verdicts,
              double time_factor = 1);
  /// The rounds of an asynchronous run share their assignments.
  [[nodiscard]] static bool can_follow(const experiment::ExperimentConfig& config) {
    return !config.protocol.is_asynchronous();
  }

  void assignments_ended(Round round, std::span<const protocol::AssignmentRecord> records) override;
  void round_finished(const protocol::RoundRecord& record) override;
  [[nodiscard]] bool is_long() const { return rows_ > kMostRows; }
  /// Whether the round in progress should be the last one, so that the run can still be checked.
  [[nodiscard]] bool is_nearly_full(const experiment::ExperimentConfig& config) const {
    return (!can_follow(config) && 4 * (rows_ + config.miner_count()) > kMostRows) ||
           latest_round_ + 2 >= protocol::RoundHistory::kMaximum;
  }
  /// Call it once, after the run. \param time_factor the seconds of the result for each second of the config.
  void check(const experiment::ExperimentConfig& config, const experiment::RunResult& result, Verdicts& verdicts,
             double time_factor = 1);
  [[nodiscard]] const std::vector<std::pair<Round, protocol::AssignmentRecord>>& records() const { return records_; }

 private:
  std::vector<std::pair<Round, protocol::AssignmentRecord>> records_;
  std::size_t rows_ = 0;
  Round latest_round_ = 0;
  std::function<void()> check_so_far_;  // empty unless it follows the run
  experiment::RunResult so_far_;        // has only the rounds
  Round checked_rounds_ = 0;
};

}  // namespace stakemine::stress
