// SPDX-License-Identifier: Apache-2.0
/// The times at which the coordinator of a round cannot hear a miner.
#pragma once

#include "stress/checker/checked_run.hpp"

#include <vector>

namespace stakemine::stress::checker {

/// The union of some outages and cuts. It refers to their tables, which must outlive it.
class Silence {
 public:
  /// The times at which one of the cuts lies between the row's miner and the coordinator of the row's round.
  Silence(const CheckedRun& run, std::span<const Cut> cuts, const HistoryRow& row);
  /// The times at which the row's miner is cut off, down or paused. The run's outages must be known.
  Silence(const CheckedRun& run, const HistoryRow& row) : Silence(run, run.cuts, row) { add(run.outages[row.miner]); }

  void add(const MinerOutages& outages) { parts_.insert(parts_.end(), {&outages.failed, &outages.paused}); }

  /// The first silent time at or after `from_s`, or kNoTime.
  [[nodiscard]] double first_s(double from_s) const;
  /// The first time at or after `from_s` that is not silent.
  [[nodiscard]] double end_s(double from_s) const;
  /// The silences that meet the period. The first one begins no earlier than the period.
  [[nodiscard]] std::vector<Periods::Period> within(const Periods::Period& period) const;

 private:
  std::vector<const Periods*> parts_;
};

/// Whether a message can be lost although its path is open.
[[nodiscard]] bool loses_by_chance(const network::FaultsConfig& faults);

}  // namespace stakemine::stress::checker
