// SPDX-License-Identifier: Apache-2.0
/// Collects the history of a run in virtual time, and gives it to the checker of rounds.
#pragma once

#include "stakemine/experiment/simulate.hpp"
#include "stakemine/stress/verdicts.hpp"

#include "stress/checker/round_checker.hpp"

#include <span>

namespace stakemine::stress {

class CheckedHistory final : public protocol::HistoryObserver {
 public:
  /// A run with more assignments is not checked, because that would take too much memory.
  static constexpr std::size_t kMostRows = 1'000'000;

  void assignments_ended(Round round, std::span<const protocol::AssignmentRecord> records) override;
  /// Call it once, after the run.
  void check(const experiment::ExperimentConfig& config, const experiment::RunResult& result, Verdicts& verdicts);

 private:
  checker::RunTables tables_;
  std::size_t rows_ = 0;
};

}  // namespace stakemine::stress
