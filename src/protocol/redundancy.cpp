// SPDX-License-Identifier: Apache-2.0
#include "protocol/redundancy.hpp"

#include "core/tie_rank.hpp"
#include "protocol/append_update.hpp"
#include "stake/capped_stakes.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace stakemine::protocol {
namespace {

/// Orders larger stakes first.
struct ByStake {
  std::span<const std::uint64_t> units;

  std::uint64_t tie_seed = 0;
  bool operator()(MinerIndex a, MinerIndex b) const {
    return units[a] != units[b] ? units[a] > units[b] : tie_rank(tie_seed, a) < tie_rank(tie_seed, b);
  }
};

// Finds the first free position at or after a given one, cyclically. A union-find forest whose roots are the free
// positions.
class FreePositions {
 public:
  explicit FreePositions(std::size_t count) : next_(count) { std::iota(next_.begin(), next_.end(), std::size_t{0}); }

  [[nodiscard]] std::size_t take(std::size_t position) {
    std::size_t free = position;
    while (next_[free] != free) free = next_[free];
    while (next_[position] != position) position = std::exchange(next_[position], free);
    next_[free] = (free + 1) % next_.size();
    return free;
  }

 private:
  std::vector<std::size_t> next_;
};

}  // namespace

void replicate(std::size_t copies, const Population&, const Workload& workload, const Assigner& assigner,
               WorkPlan& plan, Assignments& assignments, std::uint64_t tie_seed) {
  const std::size_t participants = plan.size();
  copies = std::min(copies, participants);
  if (copies <= 1) return;
  std::vector<std::size_t> by_stake(participants), rank(participants);
  std::iota(by_stake.begin(), by_stake.end(), std::size_t{0});
  const stake::CappedStakes stakes{assigner.weighting(), assigner.stakes()};
  std::ranges::sort(by_stake, ByStake{stakes.all(), tie_seed},
                    [&](std::size_t participant) { return plan.miner[participant]; });
  for (std::size_t i = 0; i < participants; ++i) rank[by_stake[i]] = i;
  const WorkPlan once = std::exchange(plan, {});
  for (std::size_t participant = 0; participant < participants; ++participant) {
    assignments.bytes[participant] = 0;
    for (std::size_t copy = 0; copy < copies; ++copy) {
      const ShardRange shards = once.shards[by_stake[(rank[participant] + participants - copy) % participants]];
      plan.add(once.miner[participant], shards, assigner.weight_of(once.miner[participant], shards));
      assignments.bytes[participant] += workload.assignment_bytes(shards);
    }
  }
  assignments.updates_each = copies;
}

void reassign(std::vector<LostWork> lost, std::span<const MinerIndex> available, const Population&,
              const Workload& workload, const Assigner& assigner, WorkPlan& plan, Assignments& assignments,
              std::uint64_t tie_seed) {
  const stake::CappedStakes stakes{assigner.weighting(), assigner.stakes()};
  const ByStake larger_stake_first{stakes.all(), tie_seed};
  std::ranges::stable_sort(lost, larger_stake_first, &LostWork::miner);
  std::vector<MinerIndex> by_stake(available.begin(), available.end());
  std::ranges::sort(by_stake, larger_stake_first);
  FreePositions free{by_stake.size()};
  std::size_t taken = 0;
  for (LostWork& work : lost) {
    if (taken == by_stake.size()) {  // Each miner has got a range, so all are free again.
      free = FreePositions{by_stake.size()};
      taken = 0;
    }
    ++taken;
    const auto next = std::ranges::upper_bound(by_stake, work.miner, larger_stake_first);
    work.miner = by_stake[free.take(static_cast<std::size_t>(next - by_stake.begin()) % by_stake.size())];
  }
  std::ranges::stable_sort(lost, {}, &LostWork::miner);
  assignments.restart(plan.size());
  for (const LostWork& work : lost) append_update(work, ModelCopies::one, workload, assigner, plan, assignments);
}

}  // namespace stakemine::protocol
