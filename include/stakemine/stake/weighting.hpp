// SPDX-License-Identifier: Apache-2.0
/// Weightings map stakes to the weights by which shards are allocated. Only the ratios of the weights matter; they are
/// integers, as an apportionment rule needs them.
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/stake/stake_table.hpp"

#include <cstdint>
#include <span>

namespace stakemine::stake {

/// Turns real weights into integers: scales them by a power of two, so that the largest has 53 bits, and rounds them. A
/// positive weight stays positive. \param values [n] finite, ≥ 0. \param[out] weights [n], overwritten. O(n).
void round_weights(std::span<const double> values, std::span<std::uint64_t> weights);

/// Everything on which weights can depend. Does not own the data.
struct WeightingInput {
  std::span<const std::uint64_t> stakes;        ///< [n] in units (StakeTable)
  std::span<const std::uint8_t> excluded = {};  ///< [n] 1 for miners that must not get work; or empty
  std::span<const double> capacities = {};      ///< [n] proven compute, finite and ≥ 0; empty: 1 for every miner
  int decimals = StakeTable::kMaximumDecimals;  ///< of the units of stake
};

/// The speed by which the weights of the weighting are multiplied.
enum class SpeedSource {
  none,
  nominal,   ///< speed · cores · (1 − background)
  measured,  ///< a miner's latest shards, divided by the time until their update arrived
};

/// Maps stakes to weights. Immutable; thread-safe.
class Weighting {
 public:
  virtual ~Weighting() = default;
  [[nodiscard]] static const config::Family<Weighting>& family();

  /// \param stakes [n] in units (StakeTable). \param[out] weights [n], overwritten. O(n). A zero stake gets weight zero
  /// and a positive stake at least 1, except that `equal` and `collateral` also weigh miners without stake.
  /// \param excluded [n], or empty: 1 for miners that must not get work, whose weight is zero under every weighting.
  void weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights,
             std::span<const std::uint8_t> excluded = {}) const;
  /// The same with all that a weighting may read.
  void weigh_miners(const WeightingInput& miners, std::span<std::uint64_t> weights) const;
  /// Whether the weights depend on the capacities.
  [[nodiscard]] virtual bool reads_capacities() const { return false; }
  /// Whether the weights depend on the stakes.
  [[nodiscard]] virtual bool reads_stakes() const { return true; }
  /// The speed by which a run multiplies these weights in each round.
  [[nodiscard]] virtual SpeedSource speed_source() const { return SpeedSource::none; }

 private:
  virtual void do_weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights) const = 0;
  /// A weighting that reads more than the stakes overrides this too.
  virtual void do_weigh_miners(const WeightingInput& miners, std::span<std::uint64_t> weights) const {
    do_weigh(miners.stakes, weights);
  }
};

/// w = s. The only weighting here under which splitting or merging stakes changes nothing.
class StakeWeighting final : public Weighting {
 private:
  void do_weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights) const override;
};

/// w = (s / s_max)^exponent in steps of 2^-52 (computed in double, rounded to the nearest step, at least one step). An
/// exponent below 1 favours small stakes, so splitting pays; one above 1 favours large stakes, so pooling pays.
class PowerWeighting final : public Weighting {
 public:
  struct Options {
    double exponent = 0.5;  ///< finite, ≥ 0; with 0 all positive stakes have the same weight
    static const config::ObjectDescription& description();
  };
  explicit PowerWeighting(const Options& options) : options_(options) {}

 private:
  void do_weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights) const override;
  Options options_;
};

/// w = min(s, ⌊maximum_share · S⌋), at least 1, where S is the total stake. This is saturation as in Cardano's pools
/// (Brünjes, Kiayias, Koutsoupias and Stouka 2020, "Reward sharing schemes for stake pools", with maximum_share = 1/k).
/// The share refers to the stake before capping, so a capped miner's share of the weights can be larger.
class CappedWeighting final : public Weighting {
 public:
  struct Options {
    double maximum_share = 0.1;  ///< in (0, 1]
    static const config::ObjectDescription& description();
  };
  explicit CappedWeighting(const Options& options) : options_(options) {}

 private:
  void do_weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights) const override;
  Options options_;
};

/// w = 1 for every miner, with or without stake.
class EqualWeighting final : public Weighting {
 public:
  [[nodiscard]] bool reads_stakes() const override { return false; }

 private:
  void do_weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights) const override;
};

/// w = the miner's speed as the config gives it, with or without stake.
class NominalSpeedWeighting final : public Weighting {
 public:
  [[nodiscard]] bool reads_stakes() const override { return false; }
  [[nodiscard]] SpeedSource speed_source() const override { return SpeedSource::nominal; }

 private:
  void do_weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights) const override;
};

/// w = the speed of the miner's latest work, with or without stake. In the first round, all weights are equal.
class MeasuredSpeedWeighting final : public Weighting {
 public:
  [[nodiscard]] bool reads_stakes() const override { return false; }
  [[nodiscard]] SpeedSource speed_source() const override { return SpeedSource::measured; }

 private:
  void do_weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights) const override;
};

/// w = base · c + min((1 − base) · c, s / stake_per_capacity), for a capacity c and a stake s in tokens (Gonka 2025,
/// docs/tokenomics.md). Weights are then cut to the largest limit at which none exceeds `maximum_share` of the cut
/// total; if there is no such limit, all positive weights become equal. O(n log n) if weights are cut.
class CollateralWeighting final : public Weighting {
 public:
  struct Options {
    double base = 0.2;              ///< in [0, 1]
    double stake_per_capacity = 1;  ///< tokens, > 0
    double maximum_share = 1;       ///< in (0, 1]
    static const config::ObjectDescription& description();
  };
  explicit CollateralWeighting(const Options& options) : options_(options) {}

  [[nodiscard]] bool reads_capacities() const override { return true; }

 private:
  void do_weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights) const override;
  void do_weigh_miners(const WeightingInput& miners, std::span<std::uint64_t> weights) const override;
  Options options_;
};

}  // namespace stakemine::stake
