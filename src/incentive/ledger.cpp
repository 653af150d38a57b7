// SPDX-License-Identifier: Apache-2.0
#include "stakemine/incentive/ledger.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include <algorithm>
#include <array>

namespace stakemine::incentive {
namespace {

Money sum_of(std::span<const std::uint64_t> amounts) {
  Money sum = 0;
  for (const std::uint64_t amount : amounts) sum += amount;
  return sum;
}

bool overflows(std::uint64_t a, std::uint64_t b) {
  return a + b < a;
}

}  // namespace

std::span<const std::pair<std::string_view, Sink>> enum_names(Sink) {
  static constexpr std::array<std::pair<std::string_view, Sink>, 3> kNames{
      {{"burn", Sink::burn}, {"treasury", Sink::treasury}, {"recycle", Sink::recycle}}};
  return kNames;
}

Ledger::Ledger(std::span<const std::uint64_t> stakes, std::uint64_t stake_unit, std::uint64_t vesting_epochs)
    : stake_unit_(stake_unit),
      balances_(stakes.size()),
      stakes_(stakes.begin(), stakes.end()),
      vesting_(stakes.size(), vesting_epochs) {
  STAKEMINE_ASSERT(stake_unit > 0, "a unit of stake must have a positive value");
  opening_ = sum_of(stakes_) * stake_unit_;
}

void Ledger::sink_money(Money amount, Sink sink) {
  switch (sink) {
    case Sink::burn:
      burned_ += amount;
      break;
    case Sink::treasury:
      treasury_ += amount;
      break;
    case Sink::recycle:
      recycled_ += amount;
      break;
  }
}

template <class HolderOf>
void Ledger::pay_each(const HolderOf& holder_of, std::span<const std::uint64_t> amounts,
                      const Undistributed& undistributed, std::uint64_t recycled) {
  const Money sum = sum_of(amounts) + undistributed.amount;
  STAKEMINE_ASSERT(recycled <= recycled_ && recycled <= sum,
                   "cannot pay out more recycled money than exists or is paid");
  bool fits = sum - recycled <= UINT64_MAX - emitted_;
  for (std::size_t i = 0; fits && i < amounts.size(); ++i) fits = !overflows(balances_[holder_of(i)], amounts[i]);
  if (!fits) {
    throw RunError(
        "ledger: a balance or the sum of all emissions exceeds 2^64 - 1 units; lower /incentives/emission_per_epoch, "
        "or run fewer rounds");
  }
  for (std::size_t i = 0; i < amounts.size(); ++i) balances_[holder_of(i)] += amounts[i];
  emitted_ += static_cast<std::uint64_t>(sum - recycled);
  recycled_ -= recycled;
  sink_money(undistributed.amount, undistributed.sink);
}

void Ledger::pay(std::span<const std::uint64_t> amounts, const Undistributed& undistributed, std::uint64_t recycled) {
  STAKEMINE_ASSERT(amounts.size() == balances_.size(), "expected one amount per account");
  pay_each([](std::size_t i) { return i; }, amounts, undistributed, recycled);
}

void Ledger::pay_some(std::span<const std::uint32_t> holders, std::span<const std::uint64_t> amounts,
                      const Undistributed& undistributed, std::uint64_t recycled) {
  STAKEMINE_ASSERT(amounts.size() == holders.size(), "expected one amount per holder");
  pay_each([&](std::size_t i) { return holders[i]; }, amounts, undistributed, recycled);
}

std::uint64_t Ledger::recycled() const {
  return static_cast<std::uint64_t>(std::min(recycled_, static_cast<Money>(INT64_MAX)));
}

void Ledger::vest(std::span<const std::uint64_t> pay) {
  if (!vesting_.is_on()) return;
  const std::vector<std::uint64_t> released = vesting_.end_epoch(pay);
  for (std::size_t i = 0; i < pay.size(); ++i) {
    STAKEMINE_ASSERT(pay[i] <= balances_[i], "the pay must be in the balance");
    balances_[i] -= pay[i];
    if (overflows(balances_[i], released[i])) throw RunError("ledger: a balance exceeds 2^64 - 1 units");
    balances_[i] += released[i];
  }
}

std::uint64_t Ledger::pass_on_pay(std::uint32_t from, std::uint32_t to, std::uint64_t amount) {
  return vesting_.is_on() ? vesting_.pass_on(from, to, amount) : transfer(from, to, amount);
}

std::uint64_t Ledger::charge(std::uint32_t holder, std::uint64_t amount, Sink sink) {
  const std::uint64_t taken = std::min(amount, balances_[holder]);
  balances_[holder] -= taken;
  sink_money(taken, sink);
  return taken;
}

std::uint64_t Ledger::transfer(std::uint32_t from, std::uint32_t to, std::uint64_t amount) {
  const std::uint64_t moved = std::min(amount, balances_[from]);
  balances_[from] -= moved;
  if (overflows(balances_[to], moved)) throw RunError("ledger: a balance exceeds 2^64 - 1 units");
  balances_[to] += moved;
  return moved;
}

std::uint64_t Ledger::bond(std::uint32_t holder, std::uint64_t most) {
  const std::uint64_t stake = std::min(most, balances_[holder] / stake_unit_);
  if (overflows(stakes_[holder], stake)) throw RunError("ledger: a stake exceeds 2^64 - 1 units");
  stakes_[holder] += stake;
  balances_[holder] -= stake * stake_unit_;
  return stake;
}

std::uint64_t Ledger::unbond(std::uint32_t holder, std::uint64_t stake, std::uint64_t due) {
  STAKEMINE_ASSERT(unbonding_.empty() || unbonding_.back().due <= due,
                   "withdrawals must be ordered by their due round");
  const std::uint64_t taken = std::min(stake, stakes_[holder]);
  if (taken == 0) return 0;
  stakes_[holder] -= taken;
  unbonding_.push_back({due, holder, taken});
  link_withdrawal(unbonding_.size() - 1);
  return taken;
}

void Ledger::link_withdrawal(std::size_t place) {
  latest_.resize(size());
  Unbonding& out = unbonding_[place];
  out.previous = std::exchange(latest_.at(out.holder), released_ + place + 1);
}

void Ledger::link_withdrawals() {
  latest_.clear();
  for (std::size_t place = 0; place < unbonding_.size(); ++place) link_withdrawal(place);
}

void Ledger::release(std::uint64_t round, const std::function<void(std::uint32_t, std::uint64_t)>& on_release) {
  for (; !unbonding_.empty() && unbonding_.front().due <= round; unbonding_.pop_front(), ++released_) {
    const Unbonding& out = unbonding_.front();
    const Money worth = static_cast<Money>(out.stake) * stake_unit_;
    if (worth > UINT64_MAX - balances_[out.holder]) throw RunError("ledger: a balance exceeds 2^64 - 1 units");
    balances_[out.holder] += static_cast<std::uint64_t>(worth);
    if (on_release) on_release(out.holder, out.stake);
  }
}

std::uint64_t Ledger::slashable(std::uint32_t holder, std::uint64_t least_due) const {
  std::uint64_t stake = stakes_[holder];
  for (std::uint64_t number = latest_withdrawal(holder); number > released_;) {
    const Unbonding& out = unbonding_[number - released_ - 1];
    if (out.due < least_due) break;
    stake += out.stake;
    number = out.previous;
  }
  return stake;
}

std::uint64_t Ledger::slash(std::uint32_t holder, std::uint64_t stake, Sink sink, std::uint64_t least_due) {
  // Cumulative floors: the parts add up, and each is within one unit of its exact share.
  const std::uint64_t all = slashable(holder, least_due), taken = std::min(stake, all);
  if (taken == 0) return 0;
  Money after = all;
  const auto due = [&](Money amount) { return static_cast<std::uint64_t>(amount * taken / all); };
  const auto take_from = [&](std::uint64_t& held) {
    const Money before = after - held;
    held -= due(after) - due(before);
    after = before;
  };
  for (std::uint64_t number = latest_withdrawal(holder); number > released_;) {
    Unbonding& out = unbonding_[number - released_ - 1];
    if (out.due < least_due) break;
    take_from(out.stake);
    number = out.previous;
  }
  take_from(stakes_[holder]);
  sink_money(static_cast<Money>(taken) * stake_unit_, sink);
  return taken;
}

std::vector<Money> Ledger::worth() const {
  std::vector<Money> worth(stakes_.begin(), stakes_.end());
  for (const Unbonding& out : unbonding_) worth[out.holder] += out.stake;
  for (std::uint32_t holder = 0; holder < worth.size(); ++holder)
    worth[holder] = worth[holder] * stake_unit_ + balances_[holder] + locked(holder);
  return worth;
}

LedgerTotals Ledger::totals() const {
  LedgerTotals totals{.opening = opening_,
                      .emitted = emitted_,
                      .balances = sum_of(balances_),
                      .staked = sum_of(stakes_) * stake_unit_,
                      .unbonding = 0,
                      .treasury = treasury_,
                      .recycled = recycled_,
                      .burned = burned_,
                      .vesting = sum_of(vesting_.locked())};
  for (const Unbonding& out : unbonding_) totals.unbonding += static_cast<Money>(out.stake) * stake_unit_;
  return totals;
}

LedgerTotals Ledger::check_conserved() const {
  const LedgerTotals now = totals();
  STAKEMINE_ASSERT(now.conserved(), "the ledger's totals do not match: money was created or lost");
  return now;
}

}  // namespace stakemine::incentive
