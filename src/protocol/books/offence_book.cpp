// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/offence_book.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {
namespace {

// Keeps only the offence with the highest penalty of each miner. Validators, whose accounts follow those of the miners,
// keep all of theirs.
void keep_worst_of_each_miner(std::vector<incentive::Offence>& offences, MinerIndex miners) {
  using incentive::Offence;
  const auto worst_first = [](const Offence& offence) { return std::pair{offence.offender, -offence.fraction}; };
  std::ranges::stable_sort(offences, {}, worst_first);
  const auto is_same_miner = [&](const Offence& first, const Offence& second) {
    return first.offender == second.offender && first.offender < miners;
  };
  offences.erase(std::unique(offences.begin(), offences.end(), is_same_miner), offences.end());
}

}  // namespace

OffenceBook::OffenceBook(RunParts& parts)
    : parts_(parts), penalties_(parts.payroll.setup().slashing.value_or(incentive::SlashingConfig{})) {
  // Track the first misses only in synchronous runs. An asynchronous round does not expect every miner, so its downtime
  // is dated to the round in which it is judged.
  const bool date_matters = penalties_.punishes_downtime() && parts.payroll.setup().has_withdrawals();
  if (date_matters && !parts.setup.protocol.is_asynchronous()) first_miss_.resize(parts.population.size());
  // The holders of stake are the miners and the validators.
  if (penalties_.punishes_missed_votes()) votes_.resize(parts.payroll.holders() - parts.population.size());
}

OffenceBook::Judged OffenceBook::judge(const RoundState& round) {
  Judged judged;
  // An offence may concern only a `share` of a miner's checked shards. Its penalty is then scaled by that share, unless
  // it includes jail or a correlated penalty, which cannot be scaled.
  const bool is_divisible = penalties_.jail_rounds == 0 && penalties_.correlated.correlation == 0;
  for (const RoundOffence& offence : round.offences) {
    // A penalty that cannot be scaled applies in full, but only with the probability `share`.
    const bool counts_in_full = offence.is_drawn;
    if (counts_in_full) judged.offenders.push_back(offence.holder);
    const bool is_slashed = parts_.payroll.setup().slashing && (is_divisible || counts_in_full);
    if (!is_slashed) continue;
    judged.slashed.push_back(with_penalty(offence, round.number));
    if (is_divisible) judged.slashed.back().fraction *= offence.share;
  }
  // Under /protocol/pieces, a miner may have several offences in a round, but it is slashed only once.
  if (parts_.setup.protocol.pieces) keep_worst_of_each_miner(judged.slashed, parts_.population.size());
  std::ranges::stable_sort(judged.slashed, {}, &incentive::Offence::kind);
  count_misses(round);
  if (parts_.payroll.ends_epoch(round.number)) {
    judge_downtime(round.number, judged);
    judge_votes(judged);
  }
  return judged;
}

incentive::Offence OffenceBook::with_penalty(const RoundOffence& offence, Round round) const {
  using incentive::OffenceKind;
  if (offence.kind == RoundOffence::Kind::forgery)
    return {offence.holder, penalties_.forgery.value_or(0), OffenceKind::forgery, round};
  if (offence.kind == RoundOffence::Kind::equivocation)
    return {offence.holder, penalties_.equivocation, OffenceKind::equivocation, round};
  // An invalid update that has also failed its check gets the higher of the two penalties.
  const bool failed_check_costs_more = offence.failed_check && penalties_.wrong_result > penalties_.invalid_result;
  if (offence.kind == RoundOffence::Kind::wrong_update || failed_check_costs_more)
    return {offence.holder, penalties_.wrong_result, OffenceKind::wrong_result, round};
  return {offence.holder, penalties_.invalid_result, OffenceKind::invalid_result, round};
}

void OffenceBook::count_misses(const RoundState& round) {
  // A miner misses a round if fewer of its shards are accepted than were allocated to it.
  for (MinerIndex miner = 0; miner < first_miss_.size(); ++miner) {
    if (first_miss_[miner] != 0) continue;
    const bool has_missed = round.accepted_work[miner] < parts_.assigner.shards()[miner];
    if (has_missed) first_miss_[miner] = round.number;
  }
  // Count the votes. The validators' stakes follow those of the miners.
  const auto validator_stakes = parts_.payroll.effective_stakes().subspan(parts_.population.size());
  for (std::uint32_t validator = 0; validator < votes_.size(); ++validator) {
    if (validator_stakes[validator] == 0) continue;  // It has no vote.
    Votes& votes = votes_[validator];
    ++votes.due;
    const bool has_missed = std::ranges::binary_search(round.missed_votes, validator);
    if (!has_missed) continue;
    if (votes.missed == 0) votes.first_miss = round.number;
    ++votes.missed;
  }
}

void OffenceBook::judge_downtime(Round round, Judged& judged) {
  if (!parts_.downtime) return;
  // A silent miner has missed its latest assignment in an earlier epoch, and none in this one, so it is not slashed.
  // List it as an offender, so that it loses the reward for its weight.
  const bool pays_for_weight = parts_.payroll.setup().rule->reads() == incentive::Evidence::weight;
  if (pays_for_weight) {
    for (const MinerIndex miner : parts_.downtime->still_silent()) judged.offenders.push_back(miner);
  }
  const std::vector<MinerIndex> down = parts_.downtime->end_epoch();
  for (const MinerIndex miner : down) {
    // Skip a miner that is in jail. An asynchronous assignment may time out after its miner has gone there.
    if (parts_.setup.protocol.is_asynchronous() && !parts_.presence.is_admitted(miner)) continue;
    judged.offenders.push_back(miner);
    if (!penalties_.punishes_downtime()) continue;
    const bool knows_first_miss = !first_miss_.empty() && first_miss_[miner] != 0;
    const Round began = knows_first_miss ? first_miss_[miner] : round;
    judged.slashed.push_back({miner, penalties_.downtime, incentive::OffenceKind::downtime, began});
  }
  std::ranges::fill(first_miss_, 0);
}

void OffenceBook::judge_votes(Judged& judged) {
  for (std::uint32_t validator = 0; validator < votes_.size(); ++validator) {
    const Votes votes = votes_[validator];
    votes_[validator] = {};  // The next epoch begins.
    if (votes.missed == 0) continue;
    const double missed_share = static_cast<double>(votes.missed) / static_cast<double>(votes.due);
    if (missed_share <= penalties_.missed_share) continue;
    const std::uint32_t holder = parts_.population.size() + validator;  // Its account follows those of the miners.
    judged.offenders.push_back(holder);
    judged.slashed.push_back({holder, penalties_.missed_votes, incentive::OffenceKind::missed_votes, votes.first_miss});
  }
}

}  // namespace stakemine::protocol
