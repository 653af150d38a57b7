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
  const std::span<const std::uint64_t> of_clients = setup_.assigner->weights_of_clients();
  const std::span<const std::uint64_t> usual = of_clients.empty() ? setup_.assigner->weights() : of_clients;
  std::vector<MinerIndex> idle;
  for (MinerIndex miner = 0; miner < usual.size(); ++miner)
    if (usual[miner] > 0 && !std::ranges::binary_search(busy, miner) && may_work(miner, now) &&
        (setup_.scheduler == nullptr || setup_.scheduler->weight(miner) > 0))
      idle.push_back(miner);
  const stake::CappedStakes stakes{setup_.cap, setup_.assigner->stakes()};
  std::ranges::sort(idle, [&](MinerIndex a, MinerIndex b) {
    return stakes[a] != stakes[b] ? stakes[a] > stakes[b] : tie_rank(tie_seed, a) < tie_rank(tie_seed, b);
  });
  return idle;
}

VirtualTime Presence::first_present(VirtualTime now) const {
  VirtualTime first = miners_can_leave() ? kNever : now;
  for (MinerIndex miner = 0; miner < setup_.population->size() && first > now; ++miner)
    if (is_admitted(miner)) first = std::min(first, has_left(miner, now) ? next_return(miner, now) : now);
  return first;
}

Duration Presence::latency(MinerIndex miner) const {
  return std::max(Duration{1}, duration_from_seconds(setup_.population->latency_s[miner]));
}

// A miner that leaves sends a goodbye, which always reaches the coordinator. A miner that crashes sends nothing.
VirtualTime Presence::leave_known_at(MinerIndex miner, VirtualTime from) const {
  if (!miners_can_leave()) return kNever;
  return later(setup_.availability->down_at(miner, network::WhenDown::leave, from), latency(miner));
}

Absence Presence::next_absence(MinerIndex miner, VirtualTime from) {
  if (!outages_ || from == kNever) return {};
  outages_->forget_before(miner, from);
  Absence absence{.fails = outages_->fails_at(miner, from)};
  absence.back = outages_->next_up(miner, absence.fails);
  const bool may_be_cut = setup_.messages != nullptr && absence.back != kNever;
  const VirtualTime announced = may_be_cut ? setup_.messages->cut_until(miner, absence.back) : absence.back;
  absence.known = std::min(given_up_at(miner, from), later(announced, latency(miner)));
  return absence;
}

Assigner::Standing Presence::standing() {
  const MinerIndex miners = setup_.population->size();
  const auto stakes = setup_.payroll->effective_stakes().first(miners);
  const auto of_payroll = setup_.payroll->excluded().first(setup_.payroll->excluded().empty() ? 0 : miners);
  excluded_.clear();
  for (MinerIndex miner = 0; setup_.own_data_count_by_stake && miner < miners; ++miner) {
    if (stakes[miner] > 0 || setup_.population->stake.units[miner] == 0) continue;
    if (excluded_.empty()) excluded_.assign(of_payroll.begin(), of_payroll.end());
    excluded_.resize(miners);
    excluded_[miner] = 1;
  }
  return {.stakes = stakes, .excluded = excluded_.empty() ? of_payroll : excluded_};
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
  if (!attendance_.some_have_left || attendance_.all_have_left) absent_.clear();
}

void Presence::assign(const Occasion& occasion, WorkPlan& plan, Assignments& assignments) {
  Assigner& assigner = *setup_.assigner;
  count_quotas();
  take_attendance(occasion.now);
  assigner.leave_out(absent_);
  weights_.clear();
  const bool is_plain =
      absent_.empty() && occasion.reputations == nullptr && setup_.speeds == nullptr && setup_.scheduler == nullptr;
  if (attendance_.all_have_left || is_plain) {
    assigner.assign(occasion.draw, plan, assignments, occasion.runner);
    return;
  }
  const auto plain = assigner.weights();
  weights_.assign(plain.begin(), plain.end());
  if (occasion.reputations != nullptr) occasion.reputations->weigh(weights_);
  if (setup_.speeds != nullptr) setup_.speeds->weigh(weights_);
  const auto leave_out_absent = [this] {
    for (MinerIndex miner = 0; miner < absent_.size(); ++miner)
      if (absent_[miner] != 0) weights_[miner] = 0;
  };
  if (setup_.cap != nullptr) {
    leave_out_absent();
    setup_.cap->cap_again(weights_);
  }
  if (setup_.scheduler != nullptr)
    setup_.scheduler->weigh({occasion.round, occasion.draw, occasion.now, assigner.stakes(), occasion.scores, absent_,
                             occasion.reputations},
                            weights_);
  leave_out_absent();
  assigner.use_weights(weights_);
  assigner.assign(occasion.draw, plan, assignments, occasion.runner);
  if (const auto of_clients = assigner.weights_of_clients(); setup_.speeds != nullptr)
    setup_.speeds->offer_work(of_clients.empty() ? std::span<const std::uint64_t>{weights_} : of_clients);
  assigner.use_weights(plain);
}

void Presence::end_round(Round round) {
  if (changed_weights().empty()) return;
  if (round != first_uncounted_ + uncounted_) count_quotas();
  if (uncounted_++ == 0) first_uncounted_ = round;
}

void Presence::count_quotas() {
  if (uncounted_ > 0) setup_.assigner->count_quotas(first_uncounted_, changed_weights(), std::exchange(uncounted_, 0U));
}

void Presence::serialize(Archive& archive) {
  std::vector<std::uint64_t> weights(changed_weights().begin(), changed_weights().end());
  archive(weights, absent_);
  weights_ = std::move(weights);
  setup_.assigner->leave_out(absent_);
}

}  // namespace stakemine::protocol
