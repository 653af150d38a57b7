// SPDX-License-Identifier: Apache-2.0
/// Replication of shards at the beginning of a round, and reassignment of lost ones. "Next by stake" refers to the
/// order from the largest stake that counts now to the smallest, and then from the beginning again; with equal stakes,
/// `tie_seed` draws the order, and if that is 0, the lower index is first.
#pragma once

#include "stakemine/protocol/work_plan.hpp"

#include "protocol/assigner.hpp"

#include <cstddef>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// Shards for which no update has arrived, and the miner that they were assigned to last.
struct LostWork {
  MinerIndex miner = 0;
  ShardRange shards;
};

/// Assigns the shards of each participant also to the next ones by stake, so that `copies` miners (or all, if there are
/// fewer) work on each shard. \param plan with one update per participant. O(n log n).
void replicate(std::size_t copies, const Population& population, const Workload& workload, const Assigner& assigner,
               WorkPlan& plan, Assignments& assignments, std::uint64_t tie_seed = 0);

/// Assigns all lost work to available miners: each range of shards goes as a whole to the next one by stake after the
/// miner that had it. No miner gets a further range before all have as many. Appends the new updates to the plan and
/// replaces the assignments. \param available ascending, not empty. O(n log n).
void reassign(std::vector<LostWork> lost, std::span<const MinerIndex> available, const Population& population,
              const Workload& workload, const Assigner& assigner, WorkPlan& plan, Assignments& assignments,
              std::uint64_t tie_seed = 0);

}  // namespace stakemine::protocol
