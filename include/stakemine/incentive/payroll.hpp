// SPDX-License-Identifier: Apache-2.0
/// Settles the payments of a round in this order: slashing, registration fees, withdrawals that are due; at the end of
/// an epoch the emission (the rule's payments minus the fee, of which delegators get their part, vesting, and
/// compounding); then new withdrawals. The ledger's totals must match exactly; every round without a list of workers
/// checks this.
#pragma once

#include "stakemine/incentive/claims.hpp"
#include "stakemine/incentive/delegation_pools.hpp"
#include "stakemine/incentive/incentives_config.hpp"
#include "stakemine/incentive/ledger.hpp"
#include "stakemine/incentive/reward.hpp"
#include "stakemine/incentive/slashing.hpp"

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::incentive {

/// Holders [first, first + count) withdraw a share of their stake at the end of a round.
struct Withdrawal {
  std::uint32_t first = 0, count = 0;
  std::uint64_t round = 1;
  double share = 1;
};

/// Parameters of a payroll. The rule belongs to the caller and must outlive the payroll.
struct PayrollSetup {
  const RewardRule* rule = nullptr;
  std::uint64_t emission_per_epoch = 0;
  std::uint64_t rounds_per_epoch = 1;  ///< ≥ 1
  Sink unpaid = Sink::treasury;
  bool compound = false;
  std::optional<FeeConfig> fee = std::nullopt;
  std::optional<SlashingConfig> slashing = std::nullopt;
  std::uint64_t registration_cost = 0;  ///< price of a new identity, in units of money
  /// [holders] in units of stake, or empty: a holder whose own and delegated stake is lower is excluded.
  std::vector<std::uint64_t> needed_stake = {};
  static constexpr std::uint64_t kUnreachable = ~std::uint64_t{0};  ///< excludes a holder for the whole run
  std::uint64_t unbonding_rounds = 0;
  std::vector<Withdrawal> withdrawals = {};
  std::vector<PoolSetup> pools = {};
  std::vector<DelegatorWithdrawal> delegator_withdrawals = {};
  std::shared_ptr<const config::Schedule> emission_schedule = nullptr;  ///< counts epochs; null: constant
  std::uint64_t vesting_epochs = 0;
  /// Epochs are paid together, as a window, once they have this many accepted shards. 0: each is paid at its end.
  std::uint64_t window_shards = 0;
  Money first_registrations = 0;  ///< burned for identities before the run
  Money refused_stake = 0;        ///< taken from identities that were refused before the run; it is in the treasury
  double work_unit_shards = 1;    ///< a unit of PayrollRound::work is so many mean shards
  std::uint64_t seed = 0;         ///< as in Contributions

  /// The new money of an epoch, which counts from 1.
  [[nodiscard]] std::uint64_t emission(std::uint64_t epoch) const;
  /// Whether any holder or delegator withdraws stake during the run.
  [[nodiscard]] bool has_withdrawals() const { return !withdrawals.empty() || !delegator_withdrawals.empty(); }
};

/// Input of a settlement: a finished round. Columns are [holders]; those that the rule does not read may be empty.
struct PayrollRound {
  std::uint64_t round = 1;              ///< counts up from 1
  std::span<const std::uint64_t> work;  ///< accepted in this round
  std::span<const double> quality = {};
  std::span<const double> contribution = {};
  std::span<const std::uint64_t> consensus = {};  ///< needed only at the end of an epoch
  std::span<const Offence> offences = {};
  std::span<const std::uint32_t> newcomers = {};  ///< holders that have taken a new identity
  // The reward `weight` reads these. The columns are [miners], as in Contributions.
  std::span<const std::uint64_t> weight = {};  ///< by which the work of this round was allocated
  std::span<const double> capacity = {}, confirmed = {};
  std::span<const std::uint32_t> offenders = {};  ///< holders with an offence, whether or not it is slashed
  std::size_t validators = 0;                     ///< so many holders at the end are no miners
  std::uint64_t void_rounds = 0;  ///< of this epoch; their share of its emission stays unpaid
  /// If present, only these holders can have work; strictly ascending. It changes no result, but saves time.
  std::optional<std::span<const std::uint32_t>> workers{};
  bool is_preview = false;  ///< as in Contributions
};

/// Sums over all rounds so far, in units of money.
struct PayrollTotals {
  std::uint64_t epochs = 0, offences = 0;
  Money paid = 0;  ///< by the reward rule, before fees
  Money fees = 0, slashed = 0, compounded = 0;
  Money registration = 0;  ///< burned for new identities
  std::array<std::uint64_t, kOffenceNames.size()> offences_by_kind{};  ///< by OffenceKind, as the next one
  std::array<Money, kOffenceNames.size()> slashed_by_kind{};

  void serialize(Archive& archive);
};

/// Not thread-safe.
class Payroll {
 public:
  /// \param stakes [n] the holders' own stakes, in units of stake, each worth stake_unit units of money. The ledger has
  /// one more account for each pool.
  Payroll(PayrollSetup setup, std::span<const std::uint64_t> stakes, std::uint64_t stake_unit);

  /// Whether an epoch ends with this round.
  [[nodiscard]] bool ends_epoch(std::uint64_t round) const { return round % setup_.rounds_per_epoch == 0; }
  /// Saves or restores the state between two rounds.
  void serialize(Archive& archive);
  /// Settles a round. O(n); O(workers) if it lists them, and no other account can change.
  /// \throws RunError if a sum exceeds the range of its integer.
  void settle(const PayrollRound& round);
  /// Pays the epochs of an incomplete window when the run has ended. \param last needs only its number, capacities and
  /// validators.
  void close_window(const PayrollRound& last);
  /// [n] earned(), plus what the emissions of an incomplete window would bring now. A user's rule may have memory, so
  /// it is not asked for such a preview. O(n).
  [[nodiscard]] std::vector<std::uint64_t> earned_with_window(const PayrollRound& last) const;
  /// Whether the holder is in jail in this round, which must follow the last settled one.
  [[nodiscard]] bool is_jailed(std::uint32_t holder, std::uint64_t round) const {
    return !jailed_until_.empty() && jailed_until_[holder] >= round;
  }

  [[nodiscard]] const Ledger& ledger() const { return ledger_; }
  [[nodiscard]] const DelegationPools& delegation() const { return delegation_; }
  /// The number of holders, n.
  [[nodiscard]] std::size_t holders() const { return holders_; }
  /// [n] total payments to each holder minus fees, including its delegators' part.
  [[nodiscard]] std::span<const std::uint64_t> earned() const;
  /// [n] the part of earned() that is still locked; empty without vesting. O(n).
  [[nodiscard]] std::vector<std::uint64_t> locked() const;
  /// [n] the own and delegated stake that each holder has lost by offences, in units of stake; empty without offences.
  [[nodiscard]] std::span<const double> slashed() const { return slashed_; }
  /// [n] own and delegated stake of each holder, in units of stake.
  [[nodiscard]] std::span<const std::uint64_t> stakes() const;
  /// [n], or empty if nobody is excluded: 1 for holders that get no work and whose stake does not count from now on.
  /// They are in jail, have less than the needed stake, or could not pay for a new identity. Stays valid until
  /// stake_version() increases.
  [[nodiscard]] std::span<const std::uint8_t> excluded() const { return excluded_; }
  /// [n] the stakes that count from now on: as stakes(), but 0 for excluded holders.
  [[nodiscard]] std::span<const std::uint64_t> effective_stakes() const;
  /// Increases whenever effective_stakes() or excluded() may have changed.
  [[nodiscard]] std::uint64_t stake_version() const { return stake_version_; }
  [[nodiscard]] const PayrollTotals& totals() const { return totals_; }
  [[nodiscard]] const PayrollSetup& setup() const { return setup_; }

 private:
  void slash(const PayrollRound& round);
  void charge_registration(const PayrollRound& round);
  void apply_reduced_stakes(std::span<const std::uint32_t> holders);
  void begin_claims();
  void add_claims(const PayrollRound& round, std::uint64_t version);
  void end_epoch(const PayrollRound& round);
  void pay_epochs(const PayrollRound& round, std::uint64_t epochs);
  void pay_workers(const PayrollRound& round, std::uint64_t emitted);
  std::uint64_t take_fee(std::uint32_t holder, std::uint64_t fee);  // returns what it could take
  std::uint64_t divide(const PayrollRound& round, std::uint64_t amount, std::span<std::uint64_t> parts) const;
  void pay(const PayrollRound& round, std::uint64_t emitted);
  void withdraw(std::uint64_t round);
  void update_effective_stakes(std::uint64_t round);
  bool update_excluded(std::uint64_t round);  // whether the excluded holders have changed
  void update_total_stakes();                 // stakes()

  PayrollSetup setup_;
  std::size_t holders_;
  Ledger ledger_;
  DelegationPools delegation_;
  std::optional<Slashing> slashing_;
  std::vector<std::uint64_t> earned_;           // only if balances also change for other reasons
  std::vector<std::uint64_t> stakes_;           // only with delegation
  std::optional<Claims> claims_;                // absent if a round's own columns decide its pay
  std::vector<std::uint64_t> jailed_until_;     // only with jail
  std::vector<std::uint64_t> needed_stake_;     // only if identities need stake
  std::vector<std::uint8_t> excluded_;          // only if any holder is excluded, as the next one
  std::vector<std::uint64_t> effective_stakes_;
  std::uint64_t stake_version_ = 0;
  PayrollTotals totals_;
  std::vector<double> slashed_;
};

}  // namespace stakemine::incentive
