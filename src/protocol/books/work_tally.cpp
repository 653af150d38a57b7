// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/work_tally.hpp"

#include "stakemine/core/tree_sum.hpp"
#include "stakemine/protocol/assigner.hpp"

#include "protocol/books/held_results.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::protocol {

WorkTally::WorkTally(const MinerParts& miners, const Assigner& assigner, WorkBook& book)
    : miners_(miners),
      assigner_(assigner),
      book_(book),
      shards_assigned_(miners.population.size()),
      accepted_flops_(miners.population.size()) {}

std::uint64_t WorkTally::entitled_shards(MinerIndex miner) const {
  return std::max(assigner_.shards()[miner], static_cast<std::uint64_t>(std::ceil(assigner_.quota(miner))));
}

void WorkTally::count_awaited_extra(MinerIndex miner, std::uint64_t shards) {
  if (shards > 2 * entitled_shards(miner)) ++shortfalls_.awaited_oversized;
}

void WorkTally::count_late_extra(MinerIndex miner, std::uint64_t shards) {
  if (shards > entitled_shards(miner)) ++shortfalls_.late_oversized;
}

void WorkTally::count_accepted(const RoundState& round) {
  if (std::exchange(counted_round_, round.number) == round.number) return;
  book_.lost_work().accept(round.plan);
  const Population& population = miners_.population;
  const Workload& workload = miners_.workload;
  UsefulTally& useful = book_.useful();
  const bool has_numbers = workload.update_size() > 0;
  const auto is_invalid = [&](std::size_t update) {
    return round.updates.is_stored() &&
           !std::ranges::all_of(round.updates.row(update), [](double number) { return std::isfinite(number); });
  };
  std::size_t group = population.groups.size();
  bool is_honest = true;  // of that group
  for (std::size_t update = 0; update < round.plan.size(); ++update) {
    const MinerIndex miner = round.plan.miner[update];
    if (std::exchange(group, population.group[miner]) != population.group[miner])
      is_honest = population.behavior(miner).is_honest();
    if (!is_honest && is_invalid(update)) continue;
    const double share = Miner{miners_, miner}.work_share(round);
    const UsefulTally::Work done{share * static_cast<double>(round.plan.shards[update].count),
                                 share * workload.flops(miner, round.plan.shards[update])};
    accepted_flops_[miner] += done.flop;
    useful.add_open(done.flop);
    // A miner that only saves work sends what it has computed. All other dishonest miners forge their updates.
    if (!is_honest && share == 1 && !round.is_paused_attacker(miner)) continue;
    if (has_numbers) {
      useful.add_unless_rejected(miner, done);
    } else {
      useful.add(done);
    }
  }
}

void WorkTally::count_destroyed(const RoundState& round, std::size_t update, const HeldResults* held) {
  const ShardRange& shards = round.plan.shards[update];
  if (held != nullptr) {
    book_.count_destroyed(held->booked_s(round.plan.miner[update], shards));
    return;
  }
  // Without `accumulate`, the update is its miner's whole assignment.
  const Miner miner{miners_, round.plan.miner[update]};
  book_.count_destroyed(miner.effort(miner.assignment(shards, miner.work_share(round)), round.number).compute_s);
}

void WorkTally::report(RunOutcome& outcome) const {
  outcome.shards = shards_assigned_;
  outcome.shortfalls = shortfalls_;
  // A run's time leaves out a round in which it has failed.
  outcome.work_flops = std::max(0.0, tree_sum(accepted_flops_) - book_.useful().open_flop());
}

}  // namespace stakemine::protocol
