// SPDX-License-Identifier: Apache-2.0
#include "protocol/checks/vote_tally.hpp"

#include "stakemine/core/random.hpp"

#include <algorithm>

namespace stakemine::protocol {

VoteTally::VoteTally(const RunParts& parts, const RoundState& round, std::span<const RangeToVerify> ranges)
    : seed_(parts.setup.seed), round_(round.number), votes_(parts.population.size()) {
  const UpdateComparison comparison{round, parts.population};
  // Count all votes. This finds the suspects: the miners that were outvoted on most of their shards.
  votes_ = count(round.plan, comparison, ranges);
  // Count again if there are suspects. count() reads them from `votes_`, and omits the votes that they have won, so
  // that colluders cannot clear each other.
  if (std::ranges::any_of(votes_, &Votes::is_suspect)) votes_ = count(round.plan, comparison, ranges);
}

std::vector<VoteTally::Votes> VoteTally::count(const WorkPlan& plan, const UpdateComparison& comparison,
                                               std::span<const RangeToVerify> ranges) const {
  std::vector<Votes> of_miners(votes_.size());
  for (const RangeToVerify& range : ranges) {
    if (!range.is_checked) continue;
    const auto has_won = [&](std::size_t update) {
      return range.accepted && comparison.agree(update, *range.accepted);
    };
    const auto is_suspect_winner = [&](std::size_t update) {
      return votes_[plan.miner[update]].is_suspect() && has_won(update);
    };

    // An audit proves the losers wrong. So does a check that has rejected all updates.
    const bool is_proof = range.is_audited || !range.accepted;
    // Without a proof, the range counts only if no suspect is among its winners.
    const bool counts = is_proof || std::ranges::none_of(range.updates, is_suspect_winner);
    const std::uint64_t counted_shards = counts ? plan.shards[range.updates.front()].count : 0;

    for (const std::size_t update : range.updates) {
      Votes& votes = of_miners[plan.miner[update]];
      votes.shards += counted_shards;
      if (has_won(update)) continue;
      votes.outvoted += counted_shards;
      votes.is_proven_wrong |= is_proof || !comparison.is_valid(update);
    }
  }
  return of_miners;
}

double VoteTally::share_of(MinerIndex miner) const {
  const Votes& votes = votes_[miner];
  if (votes.is_proven_wrong) return 1;
  if (votes.outvoted == 0) return 0;
  return static_cast<double>(votes.outvoted) / static_cast<double>(votes.shards);
}

bool VoteTally::fails(MinerIndex miner) const {
  const double outvoted_share = share_of(miner);
  if (outvoted_share == 0) return false;
  KeyedRandom random{seed_, Purpose::outvoted_failure, miner, round_};
  return random.uniform() < outvoted_share;
}

void VoteTally::weigh(std::vector<RoundOffence>& offences) const {
  for (RoundOffence& offence : offences) {
    if (!offence.failed_check) continue;
    offence.share = share_of(offence.holder);
    offence.is_drawn = fails(offence.holder);  // Indivisible penalties apply only if this is true.
  }
  std::erase_if(offences, [](const RoundOffence& offence) { return offence.share == 0; });
}

void VoteTally::list_outcomes(std::vector<MinerIndex>& passed, std::vector<MinerIndex>& failed) const {
  passed.clear();
  failed.clear();
  for (MinerIndex miner = 0; miner < votes_.size(); ++miner) {
    const bool has_outcome = votes_[miner].shards > 0 || votes_[miner].is_proven_wrong;
    if (!has_outcome) continue;
    if (fails(miner)) {
      failed.push_back(miner);
    } else {
      passed.push_back(miner);
    }
  }
}

}  // namespace stakemine::protocol
