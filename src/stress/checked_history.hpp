// SPDX-License-Identifier: Apache-2.0
/// Collects the history of a run, and gives it to the checker of rounds.
#pragma once

#include "stakemine/experiment/simulate.hpp"
#include "stakemine/protocol/round_history.hpp"
#include "stakemine/stress/verdicts.hpp"

#include "stress/checker/round_checker.hpp"

#include <span>

namespace stakemine::stress {

class CheckedHistory final : public protocol::HistoryObserver {
 public:
  /// A run with more assignments is not checked, because that would take too much memory.
  static constexpr std::size_t kMostRows = 1'000'000;

  void assignments_ended(Round round, std::span<const protocol::AssignmentRecord> records) override;
  /// Whether the round in progress should be the last one, so that the run can still be checked.
  [[nodiscard]] bool is_nearly_full(std::uint64_t miners) const {
    return 4 * (rows_ + miners) > kMostRows ||
           (!records_.empty() && records_.back().first + 2 >= protocol::RoundHistory::kMaximum);
  }
  /// Call it once, after the run. \param time_factor the seconds of the result for each second of the config.
  void check(const experiment::ExperimentConfig& config, const experiment::RunResult& result, Verdicts& verdicts,
             double time_factor = 1);
  [[nodiscard]] const std::vector<std::pair<Round, protocol::AssignmentRecord>>& records() const { return records_; }

 private:
  std::vector<std::pair<Round, protocol::AssignmentRecord>> records_;
  std::size_t rows_ = 0;
};

}  // namespace stakemine::stress
