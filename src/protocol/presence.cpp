// SPDX-License-Identifier: Apache-2.0
#include "protocol/presence.hpp"

#include <algorithm>

namespace stakemine::protocol {

bool Presence::somebody_is_admitted() const {
  for (MinerIndex miner = 0; miner < setup_.population->size(); ++miner)
    if (setup_.assigner->quota(miner) > 0) return true;
  return false;
}

void Presence::keep_working(std::vector<MinerIndex>& miners, VirtualTime now) const {
  if (!aside_.empty()) std::erase_if(miners, [this](MinerIndex miner) { return aside_[miner] != 0; });
  if (miners_can_leave()) std::erase_if(miners, [&](MinerIndex miner) { return !may_work(miner, now); });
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
  aside_.clear();
  Assigner& assigner = *setup_.assigner;
  take_attendance(occasion.now);
  assigner.leave_out(absent_);
  weights_.clear();
  if (attendance_.all_have_left || (absent_.empty() && occasion.reputations == nullptr && setup_.speeds == nullptr))
    return assigner.assign(occasion.draw, plan, assignments, occasion.runner);
  const auto plain = assigner.weights();
  weights_.assign(plain.begin(), plain.end());
  if (occasion.reputations != nullptr) occasion.reputations->weigh(weights_);
  for (MinerIndex miner = 0; miner < absent_.size(); ++miner)
    if (absent_[miner] != 0) weights_[miner] = 0;
  if (setup_.speeds != nullptr) setup_.speeds->weigh(weights_);
  assigner.use_weights(weights_);
  assigner.assign(occasion.draw, plan, assignments, occasion.runner);
  if (const auto of_clients = assigner.weights_of_clients(); setup_.speeds != nullptr)
    setup_.speeds->offer_work(of_clients.empty() ? std::span<const std::uint64_t>{weights_} : of_clients);
  assigner.use_weights(plain);
}

void Presence::count_quotas(Round round) const {
  if (const auto weights = changed_weights(); !weights.empty()) setup_.assigner->count_quotas(round, weights);
}

void Presence::serialize(Archive& archive) {
  std::vector<std::uint64_t> weights(changed_weights().begin(), changed_weights().end());
  archive(weights, absent_);
  weights_ = std::move(weights);
  setup_.assigner->leave_out(absent_);
}

}  // namespace stakemine::protocol
