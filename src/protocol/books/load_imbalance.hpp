// SPDX-License-Identifier: Apache-2.0
/// Estimates the time that a round loses because some miners compute longer than others. A miner's load is its work
/// divided by its nominal speed, and the round waits for the largest load.
#pragma once

#include "stakemine/protocol/population.hpp"
#include "stakemine/protocol/work_plan.hpp"
#include "stakemine/protocol/workload.hpp"

#include <cstdint>
#include <span>

namespace stakemine::protocol {

/// The time per flop of a round, if its work could be divided exactly among the miners with a positive weight.
struct ExactShares {
  double by_weight_s = 0;  ///< max(share of the weights / speed)
  double by_speed_s = 0;   ///< 1 / Σ speed
};
/// Takes O(n).
[[nodiscard]] ExactShares exact_shares(const Population& population, std::span<const std::uint64_t> weights);

struct ImbalanceTimes {
  /// The time lost by dividing the work by weight instead of by speed. If shards differ in length, this is the whole
  /// imbalance, and includes `rounding_s`.
  double mismatch_s = 0;
  double rounding_s = 0;  ///< the time lost by rounding the exact shares to whole shards
};
/// \param plan has one update for each miner with work.
[[nodiscard]] ImbalanceTimes imbalance_of(const Population& population, const Workload& workload, const WorkPlan& plan,
                                          const ExactShares& shares);

}  // namespace stakemine::protocol
