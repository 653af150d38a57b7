// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/held_results.hpp"

#include "stakemine/core/assert.hpp"

#include <algorithm>

namespace stakemine::protocol {

void HeldResults::add(const EndedAssignment& ended, std::span<const ShardRange> ranges) {
  const AssignmentRecord& record = ended.record;
  if (record.arrived == kNever) return;
  give_model(record.miner, record.done);  // The receipt shows that the miner has the model.
  if (record.outcome != WorkOutcome::counted) return;
  // Store one result for each range. The ranges share the computing time by their work, or equally if they have none.
  double total_flop = 0;
  for (const ShardRange shards : ranges) total_flop += workload_.flops(record.miner, shards);
  for (const ShardRange shards : ranges) {
    double share = 0;
    if (total_flop > 0) {
      share = workload_.flops(record.miner, shards) / total_flop;
    } else {
      share = 1 / static_cast<double>(ranges.size());
    }
    results_.push_back({.key = {record.miner, shards.first},
                        .held_until = model_until_[record.miner],
                        .booked_s = share * ended.effort.compute_s});
  }
  is_sorted_ = false;
}

std::set<HeldResults::Key> HeldResults::destroyed_by(VirtualTime now) const {
  std::set<Key> destroyed;
  for (const Result& result : results_)
    if (result.held_until <= now && result.held_until != kNever) destroyed.insert(result.key);
  return destroyed;
}

double HeldResults::booked_s(MinerIndex miner, ShardRange shards) const {
  if (!is_sorted_) {
    is_sorted_ = true;
    std::ranges::stable_sort(results_, {}, &Result::key);
  }
  const auto found = std::ranges::equal_range(results_, Key{miner, shards.first}, {}, &Result::key);
  STAKEMINE_ASSERT(!found.empty(), "each update of the plan has a receipt");
  // A chunk has the same key as a backup of its first piece. The chunk replaces such pieces, so take the later result.
  return found.back().booked_s;
}

}  // namespace stakemine::protocol
