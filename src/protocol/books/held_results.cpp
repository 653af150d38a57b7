// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/held_results.hpp"

#include "stakemine/core/assert.hpp"

#include <algorithm>

namespace stakemine::protocol {

void HeldResults::add(const EndedAssignment& ended, std::span<const ShardRange> ranges) {
  const AssignmentRecord& record = ended.record;
  if (record.arrived == kNever) return;
  give_model(record.miner, record.done);
  if (record.outcome != WorkOutcome::counted) return;
  double flop = 0;
  for (const ShardRange shards : ranges) flop += workload_.flops(record.miner, shards);
  for (const ShardRange shards : ranges) {
    const double share =
        flop > 0 ? workload_.flops(record.miner, shards) / flop : 1 / static_cast<double>(ranges.size());
    results_.push_back({{record.miner, shards.first}, model_until_[record.miner], share * ended.effort.compute_s});
  }
  is_sorted_ = false;
}

std::set<HeldResults::Key> HeldResults::destroyed_by(VirtualTime now) const {
  std::set<Key> destroyed;
  for (const Result& result : results_)
    if (result.held_until <= now && result.held_until != kNever) destroyed.insert(result.key);
  return destroyed;
}

// A chunk replaces its backup pieces, so this takes the last result that has the key.
double HeldResults::booked_s(MinerIndex miner, ShardRange shards) const {
  if (!std::exchange(is_sorted_, true)) std::ranges::stable_sort(results_, {}, &Result::key);
  const auto found = std::ranges::equal_range(results_, Key{miner, shards.first}, {}, &Result::key);
  STAKEMINE_ASSERT(!found.empty(), "each update of the plan has a receipt");
  return found.back().booked_s;
}

}  // namespace stakemine::protocol
