// SPDX-License-Identifier: Apache-2.0
#include "protocol/checks/vote_tally.hpp"

#include "stakemine/core/random.hpp"

#include <algorithm>

namespace stakemine::protocol {

// The votes are counted twice. The first count finds the suspects, which are the miners that were outvoted on most of
// their shards. The second count omits the votes that suspects have won, so that colluders cannot clear each other.
VoteTally::VoteTally(const RunParts& parts, const RoundState& round, std::span<const RangeToVerify> ranges)
    : seed_(parts.setup.seed), round_(round.number), votes_(parts.population.size()) {
  const UpdateComparison comparison{round, parts.population};
  votes_ = count(round.plan, comparison, ranges);
  if (std::ranges::any_of(votes_, &Votes::is_suspect)) votes_ = count(round.plan, comparison, ranges);
}

std::vector<VoteTally::Votes> VoteTally::count(const WorkPlan& plan, const UpdateComparison& comparison,
                                               std::span<const RangeToVerify> ranges) const {
  std::vector<Votes> all(votes_.size());
  for (const RangeToVerify& range : ranges) {
    if (!range.is_checked) continue;
    const auto has_won = [&](std::size_t update) {
      return range.accepted && comparison.agree(update, *range.accepted);
    };
    const auto is_suspect_winner = [&](std::size_t update) {
      return votes_[plan.miner[update]].is_suspect() && has_won(update);
    };
    const bool is_proof = range.is_audited || !range.accepted;
    const bool counts = is_proof || std::ranges::none_of(range.updates, is_suspect_winner);
    const std::uint64_t shards = counts ? plan.shards[range.updates.front()].count : 0;
    for (const std::size_t update : range.updates) {
      Votes& own = all[plan.miner[update]];
      own.shards += shards;
      if (has_won(update)) continue;
      own.outvoted += shards;
      own.is_proven_wrong |= is_proof || !comparison.is_valid(update);
    }
  }
  return all;
}

double VoteTally::share_of(MinerIndex miner) const {
  const Votes& own = votes_[miner];
  if (own.is_proven_wrong) return 1;
  return own.outvoted == 0 ? 0 : static_cast<double>(own.outvoted) / static_cast<double>(own.shards);
}

bool VoteTally::fails(MinerIndex miner) const {
  constexpr std::uint64_t kOutcomeNode = std::uint64_t{1} << 36U;  // No miner's own draws use these keys.
  const double share = share_of(miner);
  return share > 0 && KeyedRandom{seed_, Purpose::allocation_order, kOutcomeNode + miner, round_}.uniform() < share;
}

void VoteTally::weigh(std::vector<RoundOffence>& offences) const {
  for (RoundOffence& offence : offences) {
    if (!offence.failed_check) continue;
    offence.share = share_of(offence.holder);
    offence.is_drawn = fails(offence.holder);
  }
  std::erase_if(offences, [](const RoundOffence& offence) { return offence.share == 0; });
}

void VoteTally::list_outcomes(std::vector<MinerIndex>& passed, std::vector<MinerIndex>& failed) const {
  passed.clear();
  failed.clear();
  for (MinerIndex miner = 0; miner < votes_.size(); ++miner)
    if (votes_[miner].shards > 0 || votes_[miner].is_proven_wrong) (fails(miner) ? failed : passed).push_back(miner);
}

}  // namespace stakemine::protocol
