// SPDX-License-Identifier: Apache-2.0
#include "stakemine/incentive/delegation_pools.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/incentive/reward.hpp"

#include "incentive/floor_of_share.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::incentive {

DelegationPools::DelegationPools(std::span<const PoolSetup> pools, std::size_t holders, Yield yield)
    : pool_of_(holders, kNone),
      waiting_(pools.size()),
      withdrawals_(pools.size()),
      claims_(pools.size()),
      yield_(yield) {
  for (const PoolSetup& setup : pools) {
    STAKEMINE_ASSERT(setup.holder < holders && pool_of_[setup.holder] == kNone, "expected at most one pool per holder");
    pool_of_[setup.holder] = static_cast<std::uint32_t>(pools_.size());
    holders_.push_back(setup.holder);
    DelegationPool& pool = pools_.emplace_back(setup.stakes.size(), setup.commission, yield);
    for (std::uint32_t delegator = 0; delegator < setup.stakes.size(); ++delegator)
      pool.delegate(delegator, setup.stakes[delegator]);
  }
}

std::uint32_t DelegationPools::account(std::size_t pool) const {
  return static_cast<std::uint32_t>(pool_of_.size() + pool);
}

void DelegationPools::add_stakes(const Ledger& ledger, std::span<std::uint64_t> stakes) const {
  for (std::size_t pool = 0; pool < pools_.size(); ++pool) {
    std::uint64_t& stake = stakes[holders_[pool]];
    const std::uint64_t lent = ledger.stakes()[account(pool)];
    if (lent > UINT64_MAX - stake) throw RunError("ledger: a stake exceeds 2^64 - 1 units");
    stake += lent;
  }
}

std::uint64_t DelegationPools::slashable(const Ledger& ledger, std::uint32_t holder, std::uint64_t least_due) const {
  const std::uint64_t own = ledger.slashable(holder, least_due);
  return empty() || pool_of_[holder] == kNone ? own : own + ledger.slashable(account(pool_of_[holder]), least_due);
}

std::uint64_t DelegationPools::slash(Ledger& ledger, std::uint32_t holder, std::uint64_t stake, Sink sink,
                                     std::uint64_t least_due) {
  if (empty() || pool_of_[holder] == kNone) return ledger.slash(holder, stake, sink, least_due);
  const std::uint32_t pool = pool_of_[holder];
  const std::uint64_t own = ledger.slashable(holder, least_due), lent = ledger.slashable(account(pool), least_due);
  const std::uint64_t taken = std::min(stake, own + lent);
  if (taken == 0) return 0;
  // Rounding is at the holder's expense.
  const auto of_lent = static_cast<std::uint64_t>(static_cast<Money>(taken) * lent / (own + lent));
  const std::uint64_t bonded = ledger.stakes()[account(pool)];
  ledger.slash(holder, taken - of_lent, sink, least_due);
  ledger.slash(account(pool), of_lent, sink, least_due);
  pools_[pool].slash(bonded - ledger.stakes()[account(pool)]);
  totals_.slashed += static_cast<Money>(of_lent) * ledger.stake_unit();
  return taken;
}

double DelegationPools::lent_share(const Ledger& ledger, std::size_t pool) const {
  const std::uint64_t lent = ledger.stakes()[account(pool)];
  return lent == 0 ? 0 : static_cast<double>(lent) / static_cast<double>(ledger.stakes()[holders_[pool]] + lent);
}

void DelegationPools::add_claim(const Ledger& ledger, std::uint32_t pool, double claim) {
  PoolClaims& claims = claims_[pool];
  claims.all += claim;
  if (pools_[pool].total_shares() == 0) return;
  const double lent = claim * lent_share(ledger, pool);
  claims.lent += lent;
  claims.per_share += lent / static_cast<double>(pools_[pool].total_shares());
}

void DelegationPools::clear_claims() {
  std::ranges::fill(claims_, PoolClaims{});
}

// The result is exact if the delegated share of the stake has not changed, except by the rounding of slashes.
std::uint64_t DelegationPools::pay_of_lent(const Ledger& ledger, std::size_t pool, std::uint64_t pay) const {
  constexpr double kRounding = 1e-9;
  const PoolClaims& claims = claims_[pool];
  if (std::abs(claims.lent - claims.all * lent_share(ledger, pool)) > kRounding * claims.lent)
    return std::min(pay, static_cast<std::uint64_t>(std::round(static_cast<double>(pay) * claims.lent / claims.all)));
  const std::uint64_t lent = ledger.stakes()[account(pool)], all = ledger.stakes()[holders_[pool]] + lent;
  return lent == 0 ? 0 : static_cast<std::uint64_t>(static_cast<Money>(pay) * lent / all);
}

std::uint64_t DelegationPools::reward_delegators(std::size_t pool, std::uint64_t due) {
  std::uint64_t commission = 0;
  if (const PoolClaims& claims = claims_[pool]; !claims.leavers.empty()) {
    std::vector<double> weights = claims.of_leavers;
    weights.push_back(claims.per_share * static_cast<double>(pools_[pool].total_shares()));
    std::vector<std::uint64_t> parts(weights.size());
    split(due, weights, parts);
    for (std::size_t i = 0; i < claims.leavers.size(); ++i)
      commission += pools_[pool].reward_former(claims.leavers[i], parts[i]);
    due = parts.back();
  }
  const std::uint64_t of_rest = pools_[pool].reward(due);
  if (yield_ == Yield::compounded) waiting_[pool] += due - of_rest;
  return commission + of_rest;
}

std::uint64_t DelegationPools::share(Ledger& ledger, std::span<const std::uint64_t> pay) {
  std::uint64_t bonded = 0;
  for (std::size_t pool = 0; pool < pools_.size(); ++pool) {
    const std::uint32_t holder = holders_[pool];
    if (ledger.stakes()[account(pool)] == 0 && claims_[pool].lent == 0) continue;
    const std::uint64_t due = pay_of_lent(ledger, pool, pay[holder]);
    const std::uint64_t commission = pay[holder] > 0 ? reward_delegators(pool, due) : 0, shared = due - commission;
    const std::uint64_t moved = ledger.pass_on_pay(holder, account(pool), shared);
    STAKEMINE_ASSERT(moved == shared, "the payment must be in the holder's account");
    totals_.commission += commission;
    totals_.earned += shared;
    if (yield_ == Yield::compounded) bonded += compound(ledger, pool);
  }
  return bonded;
}

std::uint64_t DelegationPools::compound(Ledger& ledger, std::size_t pool) {
  const std::uint64_t released = waiting_[pool] - ledger.locked(account(pool));
  const std::uint64_t units = ledger.bond(account(pool), released / ledger.stake_unit());
  waiting_[pool] -= units * ledger.stake_unit();
  pools_[pool].grow(units);
  return units;
}

void DelegationPools::withdraw(Ledger& ledger, const DelegatorWithdrawal& withdrawal, std::uint64_t due) {
  DelegationPool& pool = pools_[withdrawal.pool];
  PoolClaims& claims = claims_[withdrawal.pool];
  const DecimalShare part{withdrawal.share};
  PendingWithdrawal withdrawn;
  withdrawn.delegators.reserve(withdrawal.count);
  withdrawn.stakes.reserve(withdrawal.count);
  std::uint64_t taken = 0;
  for (std::uint32_t one = withdrawal.first; one < withdrawal.first + withdrawal.count; ++one) {
    const std::uint64_t shares = pool.total_shares(), stake = pool.undelegate(one, part.of(pool.stake(one)));
    if (const double claim = claims.per_share * static_cast<double>(shares - pool.total_shares()); claim > 0) {
      claims.leavers.push_back(one);
      claims.of_leavers.push_back(claim);
    }
    if (stake == 0) continue;
    taken += stake;
    withdrawn.delegators.push_back(one);
    withdrawn.stakes.push_back(stake);
  }
  if (ledger.unbond(account(withdrawal.pool), taken, due) > 0)
    withdrawals_[withdrawal.pool].push_back(std::move(withdrawn));
}

void DelegationPools::released(const Ledger& ledger, std::uint32_t account, std::uint64_t stake) {
  if (account < pool_of_.size()) return;
  const std::size_t pool = account - pool_of_.size();
  STAKEMINE_ASSERT(!withdrawals_[pool].empty(), "the withdrawal must be known");
  const PendingWithdrawal withdrawn = std::move(withdrawals_[pool].front());
  withdrawals_[pool].pop_front();
  // Divides what slashes have left in proportion to the withdrawn stakes, by cumulative floors.
  Money left = 0, before = 0;
  for (const std::uint64_t taken : withdrawn.stakes) left += taken;
  for (std::size_t i = 0; i < withdrawn.stakes.size(); ++i) {
    const Money after = before + withdrawn.stakes[i];
    const auto units = static_cast<std::uint64_t>(after * stake / left - before * stake / left);
    pools_[pool].credit(withdrawn.delegators[i], units * ledger.stake_unit());
    before = after;
  }
}

void DelegationPools::check_accounts(const Ledger& ledger) const {
  for (std::size_t pool = 0; pool < pools_.size(); ++pool) {
    STAKEMINE_ASSERT(pools_[pool].total_stake() == ledger.stakes()[account(pool)],
                     "the pool's stake must equal its ledger account");
    const std::uint64_t money = ledger.balances()[account(pool)] + ledger.locked(account(pool));
    STAKEMINE_ASSERT(pools_[pool].balance() + waiting_[pool] == money,
                     "the pool's money must equal its ledger account");
  }
}

void DelegationPools::serialize(Archive& archive) {
  if (empty()) return;
  archive.section("delegation");
  for (DelegationPool& pool : pools_) pool.serialize(archive);
  archive(waiting_, totals_, claims_);
  for (std::deque<PendingWithdrawal>& withdrawn : withdrawals_) archive(withdrawn);
}

}  // namespace stakemine::incentive
