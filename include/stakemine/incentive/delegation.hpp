// SPDX-License-Identifier: Apache-2.0
/// Delegation: a pool in which many delegators lend stake to one validator or miner and share its rewards. It uses F1
/// fee distribution (Ojha and Goes 2019, "F1 fee distribution", DOI 10.4230/OASIcs.Tokenomics.2019.10): the pool stores
/// the total reward per share since it was opened, and for each delegator the value of this number when the delegator
/// last changed or was paid. Rewards and payouts take O(1), for any number of delegators and rewards.
///
/// Delegated stake buys shares of the pool's stake, initially one share per unit. A slash reduces the pool's stake and
/// compounding rewards increase it, which changes the value of every share in O(1). (F1 instead keeps a list of
/// slashes, which is replayed when a delegator leaves.)
#pragma once

#include "stakemine/core/archive.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::incentive {

/// What happens to the delegators' part of a reward.
enum class Yield {
  owed,       ///< the pool owes it until it is paid out
  compounded  ///< it becomes stake: the caller bonds it and then calls grow()
};

/// A pool of n delegators, initially without stake. Not thread-safe; copyable.
///
/// The accounting is exact. Rewards are kept in units of 2^-64; remainders of the division by shares are carried into
/// the next reward; a fraction of a unit stays with its delegator until it is a whole unit. At all times, up to the
/// last 2^-64 of a unit,
///   received rewards = commission + earnings of the delegators + carried.
/// Stake is in whole units: the value of shares is rounded down when a delegator leaves, and the rest stays in the
/// pool.
class DelegationPool {
 public:
  /// \param commission share of each reward that the holder keeps, in [0, 1], read as a decimal.
  /// \throws UserError naming `commission`.
  DelegationPool(std::size_t delegators, double commission, Yield yield = Yield::owed);

  /// Adds stake of a delegator. \throws RunError if the pool's stake or shares would exceed 2^63 − 1, or all stake of
  /// the pool was slashed. O(1).
  void delegate(std::uint32_t delegator, std::uint64_t amount);
  /// Removes stake of a delegator, at most stake(delegator); its earnings so far remain owed. \returns the removed
  /// stake: the value of as many whole shares as fit into `amount`. O(1).
  std::uint64_t undelegate(std::uint32_t delegator, std::uint64_t amount);

  /// Receives and shares a reward. \returns the holder's part: its commission, or everything if there are no shares.
  /// \throws RunError if the sum of all rewards would exceed 2^63 − 1. O(1).
  std::uint64_t reward(std::uint64_t amount);
  /// The same for a reward that one delegator has earned with shares that it no longer has. It never compounds.
  std::uint64_t reward_former(std::uint32_t delegator, std::uint64_t amount);

  /// Removes units of stake, at most total_stake(), proportionally from all delegators. O(1).
  void slash(std::uint64_t units);
  /// Adds units of stake, proportionally for all delegators. \throws RunError if the pool's stake would exceed 2^63 −
  /// 1. O(1).
  void grow(std::uint64_t units);
  /// Adds withdrawn stake that has become free to what the pool owes a delegator. O(1).
  void credit(std::uint32_t delegator, std::uint64_t amount);

  /// What the pool owes a delegator, in whole units.
  [[nodiscard]] std::uint64_t owed(std::uint32_t delegator) const;
  /// Total earnings of a delegator since the pool was opened, in whole units.
  [[nodiscard]] std::uint64_t earned(std::uint32_t delegator) const;

  /// ⌊shares · total stake / all shares⌋.
  [[nodiscard]] std::uint64_t stake(std::uint32_t delegator) const;
  [[nodiscard]] std::uint64_t total_stake() const { return total_stake_; }
  [[nodiscard]] std::uint64_t total_shares() const { return shares_; }
  [[nodiscard]] std::size_t size() const { return delegators_.size(); }
  /// The money that the pool holds for its delegators: rewards without commission (only with Yield::owed) and freed
  /// stake.
  [[nodiscard]] std::uint64_t balance() const { return balance_; }

  /// Recomputes all sums and asserts that earned + carried equals the shared rewards, and that the pool holds exactly
  /// what it owes. O(n).
  void check_conserved() const;

  void serialize(Archive& archive) {
    archive(delegators_, total_stake_, shares_, balance_, rewards_, shared_, earned_, carried_);
  }

 private:
  __extension__ using Parts = unsigned __int128;  // units of 2^-64
  struct Delegator {
    std::uint64_t shares = 0;
    Parts owed = 0;                  // as of the last settlement
    Parts earned = 0;                // total as of the last settlement
    Parts earned_at_settlement = 0;  // value of earned_ at the last settlement

    void serialize(Archive& archive) { archive(shares, owed, earned, earned_at_settlement); }
  };
  [[nodiscard]] Parts parts_since(const Delegator& delegator) const;
  [[nodiscard]] Parts parts_owed(const Delegator& delegator) const;
  void settle(Delegator& delegator);

  std::vector<Delegator> delegators_;
  double commission_;
  Yield yield_;
  std::uint64_t total_stake_ = 0, shares_ = 0;
  std::uint64_t balance_ = 0, rewards_ = 0, shared_ = 0;
  Parts earned_ = 0;   // reward per share since the pool was opened
  Parts carried_ = 0;  // remainder of the last division by shares_
};

}  // namespace stakemine::incentive
