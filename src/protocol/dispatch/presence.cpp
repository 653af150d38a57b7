// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/presence.hpp"

#include "core/tie_rank.hpp"
#include "stake/capped_stakes.hpp"
#include "stake/weighting/capped_share.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::protocol {

bool Presence::somebody_is_admitted() const {
  for (MinerIndex miner = 0; miner < setup_.population->size(); ++miner)
    if (setup_.assigner->quota(miner) > 0) return true;
  return false;
}

void Presence::keep_working(std::vector<MinerIndex>& miners, VirtualTime now) const {
  if (miners_can_leave()) std::erase_if(miners, [&](MinerIndex miner) { return !may_work(miner, now); });
}

std::vector<MinerIndex> Presence::idle_miners(std::span<const MinerIndex> busy, VirtualTime now,
                                              std::uint64_t tie_seed) const {
  // If the round has drawn clients, only they have a weight.
  const std::span<const std::uint64_t> of_clients = setup_.assigner->weights_of_clients();
  const std::span<const std::uint64_t> usual_weights = of_clients.empty() ? setup_.assigner->weights() : of_clients;
  std::vector<bool> is_busy(setup_.population->size());
  for (const MinerIndex miner : busy) is_busy[miner] = true;
  std::vector<MinerIndex> idle;
  for (MinerIndex miner = 0; miner < usual_weights.size(); ++miner) {
    if (usual_weights[miner] == 0 || is_busy[miner]) continue;
    if (may_work(miner, now) && is_allowed_by_scheduler(miner)) idle.push_back(miner);
  }
  const stake::CappedStakes stakes{setup_.cap, setup_.assigner->stakes()};
  std::ranges::sort(idle, [&](MinerIndex left, MinerIndex right) {
    if (stakes[left] != stakes[right]) return stakes[left] > stakes[right];
    return tie_rank(tie_seed, left) < tie_rank(tie_seed, right);
  });
  return idle;
}

VirtualTime Presence::first_present(VirtualTime now) const {
  if (!miners_can_leave()) return now;
  VirtualTime first = kNever;
  for (MinerIndex miner = 0; miner < setup_.population->size() && first > now; ++miner) {
    if (!is_admitted(miner)) continue;
    const VirtualTime present_from = has_left(miner, now) ? next_return(miner, now) : now;
    first = std::min(first, present_from);
  }
  return first;
}

Duration Presence::latency(MinerIndex miner) const {
  return std::max(Duration{1}, duration_from_seconds(setup_.population->latency_s[miner]));
}

// A miner that leaves sends a goodbye, which always reaches the coordinator. A miner that crashes sends nothing.
VirtualTime Presence::leave_known_at(MinerIndex miner, VirtualTime from) const {
  if (!miners_can_leave()) return kNever;
  const VirtualTime leaves = setup_.availability->down_at(miner, network::WhenDown::leave, from);
  return later(leaves, latency(miner));
}

bool Presence::is_gone_from(MinerIndex miner, VirtualTime from) const {
  VirtualTime time = from;
  for (std::uint64_t outage = 0; outage < network::kOutagesAhead && time != kNever; ++outage) {
    if (outages_) time = outages_->next_up(miner, time);
    if (time == kNever || setup_.messages == nullptr) break;
    const VirtualTime cut_until = setup_.messages->cut_until(miner, time);
    if (cut_until == time) break;
    time = cut_until;
  }
  return time == kNever;
}

Absence Presence::next_absence(MinerIndex miner, VirtualTime from) {
  if (!outages_ || from == kNever) return {};
  outages_->forget_before(miner, from);
  Absence absence{.fails = outages_->fails_at(miner, from)};
  absence.back = outages_->next_up(miner, absence.fails);
  // The miner announces its return as soon as it is back and not cut off.
  VirtualTime announced = absence.back;
  const bool may_be_cut = setup_.messages != nullptr && absence.back != kNever;
  if (may_be_cut) announced = setup_.messages->cut_until(miner, absence.back);
  const VirtualTime notice_arrives = later(announced, latency(miner));
  const VirtualTime goodbye_arrives = given_up_at(miner, from);
  absence.known = std::min(goodbye_arrives, notice_arrives);
  return absence;
}

Assigner::Standing Presence::standing() {
  const MinerIndex miners = setup_.population->size();
  // The payroll lists the miners first, and then the validators.
  const auto stakes = setup_.payroll->effective_stakes().first(miners);
  auto excluded_by_payroll = setup_.payroll->excluded();
  if (!excluded_by_payroll.empty()) excluded_by_payroll = excluded_by_payroll.first(miners);
  excluded_.clear();
  if (!setup_.own_data_count_by_stake) return {.stakes = stakes, .excluded = excluded_by_payroll};

  // Also exclude the miners that have lost the stake by which their updates would count.
  for (MinerIndex miner = 0; miner < miners; ++miner) {
    const bool has_lost_stake = stakes[miner] == 0 && setup_.population->stake.units[miner] != 0;
    if (!has_lost_stake) continue;
    // Copy the payroll's flags, which may be empty, before the first change.
    if (excluded_.empty()) {
      excluded_.assign(excluded_by_payroll.begin(), excluded_by_payroll.end());
      excluded_.resize(miners);
    }
    excluded_[miner] = 1;
  }
  return {.stakes = stakes, .excluded = excluded_.empty() ? excluded_by_payroll : excluded_};
}

void Presence::take_attendance(VirtualTime now) {
  if (!miners_can_leave()) return;
  attendance_ = {.all_have_left = true};
  absent_.assign(setup_.population->size(), 0);
  for (MinerIndex miner = 0; miner < absent_.size(); ++miner) {
    if (!is_admitted(miner)) continue;
    if (!has_left(miner, now)) {
      attendance_.all_have_left = false;
      continue;
    }
    absent_[miner] = 1;
    attendance_.some_have_left = true;
    attendance_.first_return = std::min(attendance_.first_return, next_return(miner, now));
  }
  // Leave nobody out if nobody has left. If all have left, they are all treated as present.
  if (!attendance_.some_have_left || attendance_.all_have_left) absent_.clear();
}

void Presence::assign(const Occasion& occasion, WorkPlan& plan, Assignments& assignments) {
  Assigner& assigner = *setup_.assigner;
  count_quotas();  // The earlier rounds must be counted before the weights change.
  take_attendance(occasion.now);
  assigner.leave_out(absent_);
  weights_.clear();
  const bool keeps_weights =
      absent_.empty() && occasion.reputations == nullptr && setup_.speeds == nullptr && setup_.scheduler == nullptr;
  if (attendance_.all_have_left || keeps_weights) {
    assigner.assign(occasion.draw, plan, assignments, occasion.runner);
    return;
  }

  // Let the assigner use changed weights for this one allocation.
  const auto plain_weights = assigner.weights();
  weights_.assign(plain_weights.begin(), plain_weights.end());
  change_weights(occasion);
  assigner.use_weights(weights_);
  assigner.assign(occasion.draw, plan, assignments, occasion.runner);
  if (setup_.speeds != nullptr) setup_.speeds->offer_work(changed_weights());
  assigner.use_weights(plain_weights);
}

void Presence::change_weights(const Occasion& occasion) {
  const auto leave_out_absent = [this] {
    for (MinerIndex miner = 0; miner < absent_.size(); ++miner)
      if (absent_[miner] != 0) weights_[miner] = 0;
  };
  if (occasion.reputations != nullptr) occasion.reputations->weigh(weights_);
  if (setup_.speeds != nullptr) setup_.speeds->weigh(weights_);
  if (setup_.cap != nullptr) {
    leave_out_absent();  // The cap limits the shares among the miners that are present.
    setup_.cap->cap_again(weights_);
  }
  if (setup_.scheduler != nullptr) {
    const Scheduler::Occasion for_scheduler{.round = occasion.round,
                                            .draw = occasion.draw,
                                            .now = occasion.now,
                                            .stakes = setup_.assigner->stakes(),
                                            .reputation = occasion.scores,
                                            .absent = absent_,
                                            .weighed_by = occasion.reputations};
    setup_.scheduler->weigh(for_scheduler, weights_);
  }
  leave_out_absent();  // This comes last, so that no step above can give an absent miner a weight.
}

std::vector<std::uint64_t> Presence::weights_with_absent(const Reputations* reputations) const {
  const std::span<const std::uint64_t> known = absent_.empty() ? weights() : setup_.assigner->weights();
  std::vector<std::uint64_t> all(known.begin(), known.end());
  if (absent_.empty()) return all;
  if (setup_.scheduler != nullptr) {
    for (MinerIndex miner = 0; miner < all.size(); ++miner) all[miner] = setup_.scheduler->weight(miner);
    return all;
  }
  if (reputations != nullptr) reputations->weigh(all);
  if (setup_.speeds != nullptr) setup_.speeds->weigh(all);
  if (setup_.cap != nullptr) setup_.cap->cap_again(all);
  return all;
}

void Presence::end_round(Round round) {
  if (changed_weights().empty()) return;  // The assigner counts the quotas of its own weights itself.
  // Keep the uncounted rounds consecutive, so that their first round and their number describe them.
  const bool follows_uncounted_rounds = round == first_uncounted_ + uncounted_;
  if (!follows_uncounted_rounds) count_quotas();
  if (uncounted_ == 0) first_uncounted_ = round;
  ++uncounted_;
}

void Presence::count_quotas() {
  if (uncounted_ == 0) return;
  setup_.assigner->count_quotas(first_uncounted_, changed_weights(), uncounted_);
  uncounted_ = 0;
}

void Presence::serialize(Archive& archive) {
  // The archive either saves these weights, or overwrites them with the saved ones.
  std::vector<std::uint64_t> weights(changed_weights().begin(), changed_weights().end());
  archive(weights, absent_);
  weights_ = std::move(weights);
  setup_.assigner->leave_out(absent_);
}

}  // namespace stakemine::protocol
