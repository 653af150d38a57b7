// SPDX-License-Identifier: Apache-2.0
/// All delegation of a network: one pool for each holder that has delegators. The delegated stake of a pool is a
/// separate account in the ledger, after the accounts of the holders. The ledger's totals therefore include it, while
/// the pools know which delegator owns how much.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/incentive/delegation.hpp"
#include "stakemine/incentive/ledger.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::incentive {

/// The delegators of one holder.
struct PoolSetup {
  std::uint32_t holder = 0;
  double commission = 0;              ///< the holder's share of what delegated stake earns, in [0, 1]
  std::vector<std::uint64_t> stakes;  ///< [delegators] in units
};

/// Delegators [first, first + count) of a pool withdraw a share of their stake at the end of a round.
struct DelegatorWithdrawal {
  std::uint32_t pool = 0, first = 0, count = 0;
  std::uint64_t round = 1;
  double share = 1;
};

/// Sums over all delegators so far.
struct DelegationTotals {
  Money commission = 0, earned = 0;  ///< earnings of delegated stake: the holders' part, the delegators' part
  Money slashed = 0;                 ///< delegated stake that was slashed, in units of money

  void serialize(Archive& archive) { archive(commission, earned, slashed); }
};

/// Not thread-safe. Pool p has the ledger account holders + p.
class DelegationPools {
 public:
  /// No delegation.
  DelegationPools() = default;
  /// \param pools at most one per holder.
  DelegationPools(std::span<const PoolSetup> pools, std::size_t holders, Yield yield);

  [[nodiscard]] bool empty() const { return pools_.empty(); }
  [[nodiscard]] std::span<const DelegationPool> pools() const { return pools_; }
  [[nodiscard]] std::uint32_t holder_of(std::uint32_t pool) const { return holders_[pool]; }
  [[nodiscard]] const DelegationTotals& totals() const { return totals_; }

  /// \param[in,out] stakes [holders]: adds the delegated stake of each holder. O(pools).
  void add_stakes(const Ledger& ledger, std::span<std::uint64_t> stakes) const;
  /// The stake that an offence of the holder can take: its own and delegated stake, including unbonding stake.
  /// \param least_due as in Ledger::slashable().
  [[nodiscard]] std::uint64_t slashable(const Ledger& ledger, std::uint32_t holder, std::uint64_t least_due = 0) const;
  /// Slashes the holder and its delegators in proportion to their stake. \returns the slashed stake.
  std::uint64_t slash(Ledger& ledger, std::uint32_t holder, std::uint64_t stake, Sink sink,
                      std::uint64_t least_due = 0);
  /// Notes that a pool's holder has earned this claim (≥ 0) with the present stakes. Until clear_claims(), share()
  /// divides pay by the stakes with which the claims were earned, also among delegators that have left.
  void add_claim(const Ledger& ledger, std::uint32_t pool, double claim);
  void clear_claims();
  /// Takes from each holder's payment (already in its account) the part that delegated stake has earned, in proportion
  /// to own and delegated stake, and shares it. If rewards compound, bonds what is not locked, in whole units. \returns
  /// the bonded units of stake. O(pools), for any number of delegators.
  std::uint64_t share(Ledger& ledger, std::span<const std::uint64_t> pay);
  /// Starts to unbond a share of each delegator's stake, rounded down; it is free in round `due`.
  void withdraw(Ledger& ledger, const DelegatorWithdrawal& withdrawal, std::uint64_t due);
  /// Callback for Ledger::release: credits the freed stake to the delegators, in proportion to what each withdrew. Does
  /// nothing if the account belongs to no pool.
  void released(const Ledger& ledger, std::uint32_t account, std::uint64_t stake);

  /// Asserts that each pool's sums equal its ledger account. O(pools).
  void check_accounts(const Ledger& ledger) const;

  void serialize(Archive& archive);

 private:
  static constexpr std::uint32_t kNone = UINT32_MAX;
  /// A withdrawal that is still unbonding: who withdrew how much.
  struct PendingWithdrawal {
    std::vector<std::uint32_t> delegators;
    std::vector<std::uint64_t> stakes;

    void serialize(Archive& archive) { archive(delegators, stakes); }
  };
  /// The claims since the last payment.
  struct PoolClaims {
    double all = 0, lent = 0, per_share = 0;  // of own and delegated stake, of delegated stake, and of one share
    std::vector<std::uint32_t> leavers;
    std::vector<double> of_leavers;  // what their withdrawn shares have earned

    void serialize(Archive& archive) { archive(all, lent, per_share, leavers, of_leavers); }
  };
  [[nodiscard]] double lent_share(const Ledger& ledger, std::size_t pool) const;
  [[nodiscard]] std::uint64_t pay_of_lent(const Ledger& ledger, std::size_t pool, std::uint64_t pay) const;
  std::uint64_t reward_delegators(std::size_t pool, std::uint64_t due);  // returns the commission
  [[nodiscard]] std::uint32_t account(std::size_t pool) const;
  std::uint64_t compound(Ledger& ledger, std::size_t pool);  // returns the bonded units of stake

  std::vector<DelegationPool> pools_;
  std::vector<std::uint32_t> holders_;  // by pool
  std::vector<std::uint32_t> pool_of_;  // by holder
  std::vector<std::uint64_t> waiting_;  // by pool: money that can't compound yet: locked, or below one unit of stake
  std::vector<std::deque<PendingWithdrawal>> withdrawals_;  // by pool
  std::vector<PoolClaims> claims_;                          // by pool
  Yield yield_ = Yield::owed;
  DelegationTotals totals_;
};

}  // namespace stakemine::incentive
