// SPDX-License-Identifier: Apache-2.0
/// The ledger: balance, locked pay, stake and unbonding stake of every holder, and money that belongs to nobody any
/// more. All amounts are integers; money is created only by emission.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/incentive/vesting.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::incentive {

__extension__ typedef unsigned __int128 Money;  ///< sums of units

/// Destination of money that is taken from a holder.
enum class Sink {
  burn,      ///< destroyed
  treasury,  ///< kept by the network
  recycle,   ///< paid out with the next emission
};
[[nodiscard]] std::span<const std::pair<std::string_view, Sink>> enum_names(Sink);

/// Where all money is and where it came from, in units. `opening + emitted == balances + vesting + staked + unbonding
/// + treasury + recycled + burned` holds exactly.
struct LedgerTotals {
  Money opening = 0, emitted = 0;
  Money balances = 0, staked = 0, unbonding = 0, treasury = 0, recycled = 0, burned = 0;
  Money vesting = 0;  ///< pay that is still locked

  [[nodiscard]] bool conserved() const {
    return opening + emitted == balances + vesting + staked + unbonding + treasury + recycled + burned;
  }
};

/// The accounts of n holders. A unit of money is 10^-9 token; a unit of stake is worth `stake_unit` units of money
/// (StakeTable's 10^(9 − decimals)). Not thread-safe.
class Ledger {
 public:
  /// \param stakes [n] initial stakes in units of stake; balances are initially 0.
  /// \param vesting_epochs the number of parts in which vest() releases pay; 0: pay is never locked.
  explicit Ledger(std::span<const std::uint64_t> stakes, std::uint64_t stake_unit = 1,
                  std::uint64_t vesting_epochs = 0);

  /// Adds amounts[i] to the balance of holder i and sends `undistributed` to its sink. `recycled` of the total is taken
  /// from recycled money, the rest is emitted. O(n). \throws RunError, without changing anything, if a balance or the
  /// sum of all emissions would exceed 2^64 − 1 units.
  struct Undistributed {
    std::uint64_t amount = 0;
    Sink sink = Sink::recycle;
  };
  void pay(std::span<const std::uint64_t> amounts, const Undistributed& undistributed, std::uint64_t recycled = 0);
  /// The same for some holders, each at most once; the others get nothing. O(holders).
  void pay_some(std::span<const std::uint32_t> holders, std::span<const std::uint64_t> amounts,
                const Undistributed& undistributed, std::uint64_t recycled = 0);
  /// Recycled money that can be paid out again, at most 2^63 − 1.
  [[nodiscard]] std::uint64_t recycled() const;

  /// Ends an epoch: moves its pay [n] from the balances into vesting, and releases the parts of earlier pay that are
  /// due. Does nothing without vesting. O(n). \throws RunError if an amount would exceed 2^64 − 1 units.
  void vest(std::span<const std::uint64_t> pay);
  /// Gives a part of a holder's latest pay to another account, where it stays locked if it was. \returns the amount.
  std::uint64_t pass_on_pay(std::uint32_t from, std::uint32_t to, std::uint64_t amount);
  /// The holder's pay that has not been released.
  [[nodiscard]] std::uint64_t locked(std::uint32_t holder) const {
    return vesting_.is_on() ? vesting_.locked()[holder] : 0;
  }

  /// Takes money from a balance, at most all of it. \returns the taken amount.
  std::uint64_t charge(std::uint32_t holder, std::uint64_t amount, Sink sink);
  /// Moves money from one balance to another, at most all of it. \returns the moved amount.
  std::uint64_t transfer(std::uint32_t from, std::uint32_t to, std::uint64_t amount);

  /// Converts balance to stake, in whole units and at most `most` of them; the rest stays in the balance. \returns the
  /// bonded units of stake.
  std::uint64_t bond(std::uint32_t holder, std::uint64_t most = UINT64_MAX);
  /// Starts to withdraw stake, at most all of it. It loses its weight and earnings immediately, can be slashed until
  /// round `due`, and then becomes balance. `due` must not be earlier than in previous calls.
  std::uint64_t unbond(std::uint32_t holder, std::uint64_t stake, std::uint64_t due);
  /// Converts unbonding stake that is due by this round to balance. \param on_release is called for each withdrawal, in
  /// the order in which they began; with 0 units if all of it was slashed.
  void release(std::uint64_t round,
               const std::function<void(std::uint32_t holder, std::uint64_t stake)>& on_release = nullptr);
  /// The stake that an offence can take, including unbonding stake, in units of stake. O(its withdrawals).
  /// \param least_due withdrawals that are due before this round are spared, as in slash().
  [[nodiscard]] std::uint64_t slashable(std::uint32_t holder, std::uint64_t least_due = 0) const;
  /// Takes units of stake, at most all, proportionally from bonded stake and from each withdrawal. \returns the taken
  /// stake.
  std::uint64_t slash(std::uint32_t holder, std::uint64_t stake, Sink sink, std::uint64_t least_due = 0);
  /// Enters money that was taken before the accounts were opened. It counts as opening money.
  void enter_taken(Money amount, Sink sink) {
    opening_ += amount;
    sink_money(amount, sink);
  }

  void serialize(Archive& archive) {
    archive(opening_, treasury_, recycled_, burned_, balances_, stakes_, unbonding_, emitted_, vesting_);
    if (archive.reads()) link_withdrawals();
  }

  [[nodiscard]] std::size_t size() const { return balances_.size(); }
  [[nodiscard]] std::span<const std::uint64_t> balances() const { return balances_; }
  [[nodiscard]] std::span<const std::uint64_t> stakes() const { return stakes_; }  ///< in units of stake
  [[nodiscard]] std::uint64_t stake_unit() const { return stake_unit_; }
  [[nodiscard]] std::uint64_t emitted() const { return emitted_; }

  /// [n] balance, locked pay, stake and unbonding stake of each holder, in units of money. O(n + withdrawals).
  [[nodiscard]] std::vector<Money> worth() const;
  /// Recomputes all sums. O(n).
  [[nodiscard]] LedgerTotals totals() const;
  /// The same, and asserts that no money was lost or created.
  LedgerTotals check_conserved() const;

 private:
  struct Unbonding {
    std::uint64_t due;
    std::uint32_t holder;
    std::uint64_t stake;
    std::uint64_t previous = 0;  ///< the number of the holder's withdrawal before this one

    void serialize(Archive& archive) { archive(due, holder, stake); }
  };
  void sink_money(Money amount, Sink sink);
  /// Adds amounts[i] to the balance of holder_of(i).
  template <class HolderOf>
  void pay_each(const HolderOf& holder_of, std::span<const std::uint64_t> amounts, const Undistributed& undistributed,
                std::uint64_t recycled);
  /// Makes the withdrawal at this place of the queue the latest one of its holder.
  void link_withdrawal(std::size_t place);
  void link_withdrawals();
  [[nodiscard]] std::uint64_t latest_withdrawal(std::uint32_t holder) const {
    return latest_.empty() ? 0 : latest_[holder];
  }

  Money opening_ = 0, treasury_ = 0, recycled_ = 0, burned_ = 0;
  std::uint64_t stake_unit_;
  std::vector<std::uint64_t> balances_, stakes_;
  std::deque<Unbonding> unbonding_;  // by due round, ascending
  std::uint64_t emitted_ = 0;
  Vesting vesting_;
  // Withdrawals are numbered from 1. Those up to `released_` have left the queue.
  std::uint64_t released_ = 0;
  std::vector<std::uint64_t> latest_;  // [n] the number of each holder's latest withdrawal; empty before the first
};

}  // namespace stakemine::incentive
