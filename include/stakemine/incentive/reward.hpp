// SPDX-License-Identifier: Apache-2.0
/// Reward rules: how an emission is divided among the holders. Amounts are integers, and nothing is lost to rounding.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/incentive/contribution.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

namespace stakemine {
class Archive;
}  // namespace stakemine

namespace stakemine::incentive {

/// The largest emission. It keeps payments and balances within signed 64-bit integers.
inline constexpr std::uint64_t kMaxEmission = (std::uint64_t{1} << 63) - 1;

/// Splits an integer by weights, exactly, by cumulative floors: with C_i the running sum of the n weights and W = C_n,
///   pay_i = ⌊E·C_i/W⌋ − ⌊E·C_{i−1}/W⌋.
/// The payments add up to E, and each is within 1 of its exact share. If a miner is replaced by several neighbours that
/// share its weight, neither their total nor any other payment changes. If W = 0, nobody is paid. O(n). \param amount
/// E, at most kMaxEmission. \param weights [n], n < 2^32. \param[out] pay [n], overwritten. \returns the unpaid amount:
/// 0, or E if W = 0.
std::uint64_t split(std::uint64_t amount, std::span<const std::uint64_t> weights, std::span<std::uint64_t> pay);

/// The same for real weights: each counts as ⌊2^40 · weight / largest + ½⌋, negative weights as 0. \param weights [n],
/// finite.
std::uint64_t split(std::uint64_t amount, std::span<const double> weights, std::span<std::uint64_t> pay);

/// Data on which rewards can depend, one entry per holder in each column. Columns that the rule does not read may be
/// empty. Does not own the data.
struct Contributions {
  std::span<const std::uint64_t> work;            ///< in proportion to the accepted work; its unit varies
  std::span<const std::uint64_t> stake;           ///< in units
  std::span<const double> quality = {};           ///< quality of the work, in [0, 1]
  std::span<const double> contribution = {};      ///< in the unit of its measure; negative if the updates did harm
  std::span<const std::uint64_t> consensus = {};  ///< relative payments according to the consensus
  Round round = 1;                                ///< the last one of the epoch
  // The other columns end with the last miner, because validators have none of these.
  std::span<const std::uint64_t> weight = {};     ///< by which work was allocated when the epoch began
  std::span<const double> capacity = {};          ///< proven compute; empty: 1 for every miner
  std::span<const double> confirmed = {};         ///< the compute that later checks confirmed; empty: the capacity
  std::span<const std::uint8_t> offended = {};    ///< 1 for miners with an offence in the epoch; empty: none
  std::size_t validators = 0;                     ///< so many holders at the end are no miners
  std::uint64_t stake_unit = 1;                   ///< a unit of stake is worth so many 10^-9 tokens
  bool is_preview = false;                        ///< the pay is only for a chart; never so for a user's rule
  /// For a user's rule: each holder's accepted shards since the last payment. Unequal ones count as multiples of their
  /// mean.
  std::span<const double> shards = {};
  std::uint64_t seed = 0;  ///< of the run, for a rule that draws random numbers
};

/// The column of Contributions that a rule reads.
enum class Evidence { work, stake, quality, contribution, consensus, weight };

/// A reward rule. Immutable; thread-safe.
class RewardRule {
 public:
  virtual ~RewardRule() = default;
  [[nodiscard]] static const config::Family<RewardRule>& family();

  /// The column that the rule needs, besides work and stake, which are always given.
  [[nodiscard]] virtual Evidence reads() const = 0;
  /// How to measure the column `contribution`; null if the rule does not read it.
  [[nodiscard]] virtual const ContributionOptions* measure() const { return nullptr; }
  /// Whether it gives the same pay if the holders without work are left out of all columns, and nothing to these.
  [[nodiscard]] virtual bool pays_only_workers() const { return false; }
  /// For a rule that remembers earlier epochs in mutable members: saves or restores them. Each run makes its own rule,
  /// and calls it on one thread.
  virtual void serialize_memory(Archive& /*archive*/) const {}
  /// Whether it needs the quality or the contribution of each update.
  [[nodiscard]] bool needs_single_updates() const { return reads() == Evidence::quality || measure() != nullptr; }

  /// Divides an emission. \param emission at most kMaxEmission. \param[out] pay [n], overwritten. \returns the unpaid
  /// rest: payments and rest add up to the emission.
  std::uint64_t reward(std::uint64_t emission, const Contributions& contributions, std::span<std::uint64_t> pay) const;

 private:
  virtual std::uint64_t do_reward(std::uint64_t emission, const Contributions& contributions,
                                  std::span<std::uint64_t> pay) const = 0;
};

/// Pays in proportion to accepted work: a miner without work gets nothing.
class WorkReward final : public RewardRule {
 public:
  [[nodiscard]] Evidence reads() const override { return Evidence::work; }
  [[nodiscard]] bool pays_only_workers() const override { return true; }

 private:
  std::uint64_t do_reward(std::uint64_t emission, const Contributions& contributions,
                          std::span<std::uint64_t> pay) const override;
};

/// Pays in proportion to stake, independent of work.
class StakeReward final : public RewardRule {
 public:
  [[nodiscard]] Evidence reads() const override { return Evidence::stake; }

 private:
  std::uint64_t do_reward(std::uint64_t emission, const Contributions& contributions,
                          std::span<std::uint64_t> pay) const override;
};

/// Pays a miner ⌊E · w/Σw · min(1, confirmed/capacity)⌋, and nothing if it has an offence in the epoch. What is
/// withheld goes to no other miner (Gonka 2025, keeper/bitcoin_rewards.go).
class WeightReward final : public RewardRule {
 public:
  [[nodiscard]] Evidence reads() const override { return Evidence::weight; }

 private:
  std::uint64_t do_reward(std::uint64_t emission, const Contributions& contributions,
                          std::span<std::uint64_t> pay) const override;
};

/// Pays in proportion to work × quality: updates that point in a different direction than the aggregate earn less or
/// nothing.
class WorkTimesQualityReward final : public RewardRule {
 public:
  [[nodiscard]] Evidence reads() const override { return Evidence::quality; }
  [[nodiscard]] bool pays_only_workers() const override { return true; }

 private:
  std::uint64_t do_reward(std::uint64_t emission, const Contributions& contributions,
                          std::span<std::uint64_t> pay) const override;
};

/// Pays in proportion to each positive contribution; if no contribution is positive, nobody is paid.
class ContributionReward final : public RewardRule {
 public:
  using Options = ContributionOptions;
  explicit ContributionReward(const Options& options) : options_(options) {}

  [[nodiscard]] Evidence reads() const override { return Evidence::contribution; }
  [[nodiscard]] const ContributionOptions* measure() const override { return &options_; }

 private:
  std::uint64_t do_reward(std::uint64_t emission, const Contributions& contributions,
                          std::span<std::uint64_t> pay) const override;
  Options options_;
};

/// Pays what the validators' consensus decides: incentives to miners, dividends to validators. The share `withheld` of
/// each miner's pay stays unpaid. It is rounded by cumulative floors, as in split().
class ConsensusReward final : public RewardRule {
 public:
  struct Options {
    std::optional<double> withheld;  ///< in [0, 1]; absent: 0
    static const config::ObjectDescription& description();
  };
  ConsensusReward() = default;
  explicit ConsensusReward(const Options& options) : withheld_(options.withheld.value_or(0)) {}

  [[nodiscard]] Evidence reads() const override { return Evidence::consensus; }

 private:
  std::uint64_t do_reward(std::uint64_t emission, const Contributions& contributions,
                          std::span<std::uint64_t> pay) const override;
  double withheld_ = 0;
};

}  // namespace stakemine::incentive
