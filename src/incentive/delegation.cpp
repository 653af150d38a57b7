// SPDX-License-Identifier: Apache-2.0
#include "stakemine/incentive/delegation.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include "incentive/floor_of_share.hpp"

#include <limits>

#include <fmt/core.h>

namespace stakemine::incentive {
namespace {

__extension__ using Wide = unsigned __int128;

constexpr std::uint64_t kMaximum = std::numeric_limits<std::int64_t>::max();

// ⌊a · b / divisor⌋ for factors below 2^63; the result must fit.
std::uint64_t floor_of(std::uint64_t a, std::uint64_t b, std::uint64_t divisor) {
  return static_cast<std::uint64_t>(static_cast<Wide>(a) * b / divisor);
}

}  // namespace

DelegationPool::DelegationPool(std::size_t delegators, double commission, Yield yield)
    : delegators_(delegators), commission_(commission), yield_(yield) {
  if (!(commission >= 0 && commission <= 1))
    throw UserError(fmt::format("commission: {} is not legal; it must be ≥ 0 and ≤ 1", commission));
}

// No overflow: all rewards together are below 2^63 units, and a delegator's shares times the reward per share are a
// part of them, so products and sums stay below 2^127.
DelegationPool::Parts DelegationPool::parts_since(const Delegator& delegator) const {
  return delegator.shares * (earned_ - delegator.earned_at_settlement);
}

DelegationPool::Parts DelegationPool::parts_owed(const Delegator& delegator) const {
  return delegator.owed + (yield_ == Yield::owed ? parts_since(delegator) : Parts{0});
}

void DelegationPool::settle(Delegator& delegator) {
  delegator.owed = parts_owed(delegator);
  delegator.earned += parts_since(delegator);
  delegator.earned_at_settlement = earned_;
}

void DelegationPool::delegate(std::uint32_t delegator, std::uint64_t amount) {
  if (amount > kMaximum - total_stake_) throw RunError("delegation: the pool's stake exceeds 2^63 - 1 units");
  if (shares_ > 0 && total_stake_ == 0) throw RunError("delegation: all of the pool's stake was slashed");
  // Rounded down, so that a new delegator takes nothing from the others.
  const Wide bought = shares_ == 0 ? Wide{amount} : static_cast<Wide>(amount) * shares_ / total_stake_;
  if (bought > kMaximum - shares_) throw RunError("delegation: the pool's shares exceed 2^63 - 1");
  settle(delegators_[delegator]);
  delegators_[delegator].shares += static_cast<std::uint64_t>(bought);
  shares_ += static_cast<std::uint64_t>(bought);
  total_stake_ += amount;
}

std::uint64_t DelegationPool::stake(std::uint32_t delegator) const {
  return shares_ == 0 ? 0 : floor_of(delegators_[delegator].shares, total_stake_, shares_);
}

std::uint64_t DelegationPool::undelegate(std::uint32_t delegator, std::uint64_t amount) {
  Delegator& one = delegators_[delegator];
  STAKEMINE_ASSERT(amount <= stake(delegator), "cannot undelegate more than the delegator's stake");
  if (amount == 0) return 0;
  settle(one);
  // Both divisions round down, so the value of the others' shares never falls.
  const std::uint64_t sold = amount == stake(delegator) ? one.shares : floor_of(amount, shares_, total_stake_);
  const std::uint64_t taken = sold == 0 ? 0 : floor_of(sold, total_stake_, shares_);
  one.shares -= sold;
  shares_ -= sold;
  total_stake_ -= taken;
  return taken;
}

std::uint64_t DelegationPool::reward(std::uint64_t amount) {
  if (amount > kMaximum - rewards_) throw RunError("delegation: the pool's rewards exceed 2^63 - 1 units");
  rewards_ += amount;
  if (shares_ == 0) return amount;
  const std::uint64_t commission = floor_of_share(amount, commission_);
  const std::uint64_t shared = amount - commission;
  shared_ += shared;
  if (yield_ == Yield::owed) balance_ += shared;
  const Parts parts = (static_cast<Parts>(shared) << 64) + carried_;
  earned_ += parts / shares_;
  carried_ = parts % shares_;
  return commission;
}

std::uint64_t DelegationPool::reward_former(std::uint32_t delegator, std::uint64_t amount) {
  if (amount > kMaximum - rewards_) throw RunError("delegation: the pool's rewards exceed 2^63 - 1 units");
  rewards_ += amount;
  const std::uint64_t commission = floor_of_share(amount, commission_), shared = amount - commission;
  shared_ += shared;
  delegators_[delegator].earned += static_cast<Parts>(shared) << 64;
  credit(delegator, shared);
  return commission;
}

void DelegationPool::slash(std::uint64_t units) {
  STAKEMINE_ASSERT(units <= total_stake_, "cannot slash more than the pool's stake");
  total_stake_ -= units;
}

void DelegationPool::grow(std::uint64_t units) {
  if (units > kMaximum - total_stake_) throw RunError("delegation: the pool's stake exceeds 2^63 - 1 units");
  STAKEMINE_ASSERT(units == 0 || shares_ > 0, "a pool without shares cannot grow");
  total_stake_ += units;
}

void DelegationPool::credit(std::uint32_t delegator, std::uint64_t amount) {
  if (balance_ > kMaximum || amount > kMaximum - balance_)
    throw RunError("delegation: the pool's balance exceeds 2^63 - 1 units");
  delegators_[delegator].owed += static_cast<Parts>(amount) << 64;
  balance_ += amount;
}

std::uint64_t DelegationPool::owed(std::uint32_t delegator) const {
  return static_cast<std::uint64_t>(parts_owed(delegators_[delegator]) >> 64);
}

std::uint64_t DelegationPool::earned(std::uint32_t delegator) const {
  const Delegator& one = delegators_[delegator];
  return static_cast<std::uint64_t>((one.earned + parts_since(one)) >> 64);
}

void DelegationPool::check_conserved() const {
  Parts owed = yield_ == Yield::owed ? carried_ : Parts{0}, earned = carried_;
  std::uint64_t shares = 0;
  for (const Delegator& one : delegators_) {
    owed += parts_owed(one);
    earned += one.earned + parts_since(one);
    shares += one.shares;
  }
  STAKEMINE_ASSERT(shares == shares_, "the pool's shares must equal the sum over its delegators");
  STAKEMINE_ASSERT(earned == static_cast<Parts>(shared_) << 64,
                   "earned and carried rewards must equal the shared rewards");
  STAKEMINE_ASSERT(owed == static_cast<Parts>(balance_) << 64, "owed and carried money must equal the pool's balance");
}

}  // namespace stakemine::incentive
