// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/work_tally.hpp"

#include "core/tree_sum.hpp"
#include "protocol/assigner.hpp"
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
  const auto rounded_quota = static_cast<std::uint64_t>(std::ceil(assigner_.quota(miner)));
  return std::max(assigner_.shards()[miner], rounded_quota);
}

void WorkTally::count_late_extra(MinerIndex miner, std::uint64_t shards) {
  if (shards > entitled_shards(miner)) ++shortfalls_.late_oversized;
}

void WorkTally::count_accepted(const RoundState& round) {
  if (counted_round_ == round.number) return;
  counted_round_ = round.number;
  book_.lost_work().count_accepted(round.plan);
  const Population& population = miners_.population;
  const Workload& workload = miners_.workload;
  UsefulTally& useful = book_.useful();
  const bool has_values = workload.update_size() > 0;  // Without values, the behaviours decide what is rejected.
  const auto is_finite = [](double number) { return std::isfinite(number); };
  const auto is_invalid = [&](std::size_t update) {
    const MinerIndex miner = round.plan.miner[update];
    if (!has_values)
      return !round.is_paused_attacker(miner) && !population.groups[population.group[miner]].forgery.is_valid;
    return round.updates.is_stored() && !std::ranges::all_of(round.updates.row(update), is_finite);
  };
  // `is_honest` is the same for all miners of a group, so look it up only when the group changes.
  std::size_t group = population.groups.size();  // no group yet
  bool is_honest = true;
  for (std::size_t update = 0; update < round.plan.size(); ++update) {
    const MinerIndex miner = round.plan.miner[update];
    if (population.group[miner] != group) {
      group = population.group[miner];
      is_honest = population.behavior(miner).is_honest();
    }
    if (!is_honest && is_invalid(update)) continue;
    const double share = Miner{miners_, miner}.work_share(round);
    const UsefulTally::Work done{.shards = share * static_cast<double>(round.plan.shards[update].count),
                                 .flop = share * workload.flops(miner, round.plan.shards[update])};
    accepted_flops_[miner] += done.flop;
    useful.add_accepted_in_round(done.flop);  // report() subtracts this if the round never closes.

    // The work is also useful, unless the update is forged. A dishonest miner forges it, except if it only saves work
    // or pauses its attack.
    const bool saves_work = share != 1;
    const bool is_forged = !is_honest && !saves_work && !round.is_paused_attacker(miner);
    if (is_forged) continue;
    if (has_values) {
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
  // Without `accumulate`, the update was a whole assignment, so compute the time of that assignment again.
  const Miner miner{miners_, round.plan.miner[update]};
  const AssignedWork work = miner.assignment(shards, miner.work_share(round));
  book_.count_destroyed(miner.effort(work, round.number).compute_s);
}

void WorkTally::report(RunOutcome& outcome) const {
  outcome.shards = shards_assigned_;
  outcome.shortfalls = shortfalls_;
  // Subtract the work of a round in which the run has failed, because the run's time leaves that round out too.
  outcome.work_flops = std::max(0.0, tree_sum(accepted_flops_) - book_.useful().accepted_in_round_flop());
}

}  // namespace stakemine::protocol
