// SPDX-License-Identifier: Apache-2.0
#include "stakemine/protocol/work_plan.hpp"

#include "protocol/messages.hpp"

namespace stakemine::protocol {

void WorkPlan::clear() {
  miner.clear();
  shards.clear();
  weight.clear();
  merged_samples.clear();
}

std::uint64_t WorkPlan::shard_count() const {
  std::uint64_t count = 0;
  for (const ShardRange& range : shards) count += range.count;
  return count;
}

void Assignments::restart(std::size_t update) {
  actor.clear();
  bytes.clear();
  first_update = update;
  updates_each = 1;
  shares_model = false;
  first_updates.clear();
}

void Assignments::add(MinerIndex who, std::uint64_t size_bytes) {
  actor.push_back(actor_of(who));
  bytes.push_back(size_bytes);
}

}  // namespace stakemine::protocol
