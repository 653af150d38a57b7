// SPDX-License-Identifier: Apache-2.0
/// The work of a round: the plan lists its updates, and the assignments are the messages that ask miners for them.
#pragma once

#include "stakemine/core/assert.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/core/time.hpp"
#include "stakemine/engine/message.hpp"
#include "stakemine/protocol/workload.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::protocol {

/// The updates of a round, one entry each. Entry i describes update i of the round's UpdateStore.
struct WorkPlan {
  std::vector<MinerIndex> miner;   ///< the miner that computes it; ascending if each miner computes one update
  std::vector<ShardRange> shards;  ///< the shards on which it is computed
  std::vector<double> weight;      ///< its weight in the aggregate
  /// Its number of samples, once the updates of each miner are merged; empty before. `shards` then has only the right
  /// count, because the parts need not be adjacent.
  std::vector<double> merged_samples{};

  [[nodiscard]] std::size_t size() const { return miner.size(); }
  [[nodiscard]] std::uint64_t shard_count() const;
  void clear();
  void serialize(Archive& archive) { archive(miner, shards, weight); }
  void add(MinerIndex who, ShardRange range, double aggregation_weight) {
    miner.push_back(who);
    shards.push_back(range);
    weight.push_back(aggregation_weight);
  }
};

/// The messages of one request for updates, one entry each. Assignment i asks a miner for consecutive updates of the
/// plan.
struct Assignments {
  std::vector<engine::ActorId> actor;  ///< recipients, strictly ascending
  std::vector<std::uint64_t> bytes;    ///< size of each on the wire
  std::size_t first_update = 0;        ///< of the first assignment
  std::size_t updates_each = 1;        ///< number of updates in each assignment, if it is the same for all
  /// Otherwise: [assignments + 1] the first update of each assignment, and the end of the last.
  std::vector<std::size_t> first_updates;
  /// When each miner began and finished computing; kNever if it did not. Empty unless an observer wants the times.
  std::vector<VirtualTime> began, done;
  /// On real threads, when the request has ended: when each miner was really done, or kNever.
  std::vector<VirtualTime> really_done;
  bool shares_model = false;  ///< whether an assignment carries one model for all its updates, and not one for each

  [[nodiscard]] std::size_t size() const { return actor.size(); }
  [[nodiscard]] std::size_t first_update_of(std::size_t assignment) const {
    return first_updates.empty() ? first_update + assignment * updates_each : first_updates[assignment];
  }
  /// The end of the updates of an assignment.
  [[nodiscard]] std::size_t end_of(std::size_t assignment) const { return first_update_of(assignment + 1); }
  /// The number of models that an assignment carries.
  [[nodiscard]] std::size_t models_of(std::size_t assignment) const {
    return shares_model ? 1 : end_of(assignment) - first_update_of(assignment);
  }
  /// Clears the list. The next assignments ask for one update each, beginning with this one.
  void restart(std::size_t update);
  void add(MinerIndex who, std::uint64_t size_bytes);
};

/// The total work of an assignment.
struct AssignedWork {
  MinerIndex miner = 0;
  double flops = 0;
  std::uint64_t shards = 0;
  std::uint64_t steps = 1;
  double share = 1;  ///< of this work that the miner really does
  /// The shards, in the order in which its cores take them. Empty: they count as equally long.
  std::span<const ShardRange> ranges{};
  bool is_on_one_core = false;  ///< otherwise all cores of the miner share the shards
};
[[nodiscard]] inline AssignedWork assigned_work(const WorkPlan& plan, const Assignments& assignments,
                                                std::size_t assignment, const Workload& workload) {
  const std::size_t first = assignments.first_update_of(assignment);
  AssignedWork work{.miner = plan.miner[first]};
  for (std::size_t update = first; update < assignments.end_of(assignment); ++update) {
    STAKEMINE_ASSERT(plan.miner[update] == work.miner, "an assignment asks for updates of one miner");
    work.flops += workload.flops(work.miner, plan.shards[update]);
    work.shards += plan.shards[update].count;
  }
  work.ranges = std::span{plan.shards}.subspan(first, assignments.end_of(assignment) - first);
  work.steps = workload.steps(work.miner, plan.shards[first]);
  return work;
}

}  // namespace stakemine::protocol
