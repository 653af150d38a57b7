// SPDX-License-Identifier: Apache-2.0
#include "protocol/books/offence_book.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {
namespace {

void keep_worst_of_each_miner(std::vector<incentive::Offence>& offences, MinerIndex miners) {
  using incentive::Offence;
  std::ranges::stable_sort(offences, {}, [](const Offence& one) { return std::pair{one.offender, -one.fraction}; });
  const auto is_same_miner = [&](const Offence& a, const Offence& b) {
    return a.offender == b.offender && a.offender < miners;
  };
  offences.erase(std::unique(offences.begin(), offences.end(), is_same_miner), offences.end());
}

}  // namespace

OffenceBook::OffenceBook(RunParts& parts)
    : parts_(parts), penalties_(parts.payroll.setup().slashing.value_or(incentive::SlashingConfig{})) {
  // An asynchronous round does not expect every miner, so its downtime is dated to the round in which it is judged.
  if (penalties_.punishes_downtime() && parts.payroll.setup().has_withdrawals() &&
      !parts.setup.protocol.is_asynchronous())
    first_miss_.resize(parts.population.size());
  if (penalties_.punishes_missed_votes()) votes_.resize(parts.payroll.holders() - parts.population.size());
}

OffenceBook::Judged OffenceBook::judge(const RoundState& round) {
  Judged judged;
  // Jail and a correlated penalty cannot be applied in part, so with them a draw decides on the whole penalty.
  const bool is_divisible = penalties_.jail_rounds == 0 && penalties_.correlated.correlation == 0;
  for (const RoundOffence& offence : round.offences) {
    if (offence.is_drawn) judged.offenders.push_back(offence.holder);
    if (!parts_.payroll.setup().slashing || !(is_divisible || offence.is_drawn)) continue;
    judged.slashed.push_back(with_penalty(offence, round.number));
    if (is_divisible) judged.slashed.back().fraction *= offence.share;
  }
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
  if (offence.kind == RoundOffence::Kind::wrong_update ||
      (offence.failed_check && penalties_.wrong_result > penalties_.invalid_result))
    return {offence.holder, penalties_.wrong_result, OffenceKind::wrong_result, round};
  return {offence.holder, penalties_.invalid_result, OffenceKind::invalid_result, round};
}

void OffenceBook::count_misses(const RoundState& round) {
  for (MinerIndex miner = 0; miner < first_miss_.size(); ++miner)
    if (first_miss_[miner] == 0 && round.accepted_work[miner] < parts_.assigner.shards()[miner])
      first_miss_[miner] = round.number;
  const auto stakes = parts_.payroll.effective_stakes().subspan(parts_.population.size());
  for (std::uint32_t validator = 0; validator < votes_.size(); ++validator) {
    if (stakes[validator] == 0) continue;  // It has no vote.
    Votes& votes = votes_[validator];
    ++votes.due;
    if (!std::ranges::binary_search(round.missed_votes, validator)) continue;
    if (votes.missed++ == 0) votes.first_miss = round.number;
  }
}

void OffenceBook::judge_downtime(Round round, Judged& judged) {
  if (!parts_.downtime) return;
  // A miner that is still silent loses the reward for its weight, but is slashed only when it misses a time limit.
  if (parts_.payroll.setup().rule->reads() == incentive::Evidence::weight)
    for (const MinerIndex miner : parts_.downtime->still_silent()) judged.offenders.push_back(miner);
  for (const MinerIndex miner : parts_.downtime->end_epoch()) {
    // An asynchronous assignment may time out after its miner has gone to jail.
    if (parts_.setup.protocol.is_asynchronous() && !parts_.presence.is_admitted(miner)) continue;
    judged.offenders.push_back(miner);
    if (!penalties_.punishes_downtime()) continue;
    const Round began = first_miss_.empty() || first_miss_[miner] == 0 ? round : first_miss_[miner];
    judged.slashed.push_back({miner, penalties_.downtime, incentive::OffenceKind::downtime, began});
  }
  std::ranges::fill(first_miss_, 0);
}

void OffenceBook::judge_votes(Judged& judged) {
  for (std::uint32_t validator = 0; validator < votes_.size(); ++validator) {
    const auto [due, missed, began] = std::exchange(votes_[validator], {});
    if (missed == 0 || static_cast<double>(missed) / static_cast<double>(due) <= penalties_.missed_share) continue;
    const std::uint32_t holder = parts_.population.size() + validator;
    judged.offenders.push_back(holder);
    judged.slashed.push_back({holder, penalties_.missed_votes, incentive::OffenceKind::missed_votes, began});
  }
}

}  // namespace stakemine::protocol
