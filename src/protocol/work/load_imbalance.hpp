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

/// The time of one flop among the miners with a positive weight.
struct ExactShares {
  double by_weight_s = 0;  ///< max(share of the weights / speed)
  double by_speed_s = 0;   ///< 1 / Σ speed
};
/// O(n).
[[nodiscard]] ExactShares exact_shares(const Population& population, std::span<const std::uint64_t> weights);

struct ImbalanceTimes {
  /// Exact shares of the weights take so much longer than shares of the speeds. If shards differ in length, it is the
  /// whole imbalance, and includes `rounding_s`.
  double mismatch_s = 0;
  double rounding_s = 0;  ///< the whole shards of the plan take so much longer than exact shares of the weights
};
/// \param plan has one update for each miner with work.
[[nodiscard]] ImbalanceTimes imbalance_of(const Population& population, const Workload& workload, const WorkPlan& plan,
                                          const ExactShares& shares);

}  // namespace stakemine::protocol
