// SPDX-License-Identifier: Apache-2.0
/// The privacy that the units of each miner have lost in a run. Each miner has an epsilon of its own, since miners add
/// different amounts to the sums and take part in different rounds.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/core/ids.hpp"

#include "privacy/accounting.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::privacy {

/// Not thread-safe. A function that looks at all miners is O(n), plus the divergences of few miners.
class PrivacyAccount {
 public:
  /// \param rates [miners] probability with which a unit takes part in a round that is counted for its miner.
  /// \param delta in (0, 1). \param steps ≥ 1: a round counts as this many, if units are drawn anew for each step.
  PrivacyAccount(std::vector<double> rates, double delta, std::uint64_t steps = 1);

  /// Sets how much a unit of each miner can add to a sum, [miners], ≥ 0. The noise fits the largest amount. If amounts
  /// change between rounds, a miner's earlier and later rounds all count with the largest share that it ever had.
  void set_amounts(std::span<const double> amounts);
  /// Standard deviation of the noise, divided by the largest amount.
  void set_noise_multiplier(double noise_multiplier) { noise_multiplier_ = noise_multiplier; }
  [[nodiscard]] double noise_multiplier() const { return noise_multiplier_; }
  [[nodiscard]] double steps() const { return steps_; }

  /// Counts a round for these miners.
  void count(std::span<const MinerIndex> miners);
  void count_all();
  /// Counts this many rounds for one miner.
  void count(MinerIndex miner, std::uint32_t rounds) { rounds_[miner] += rounds; }

  /// What was published about the unit that has lost most.
  struct Largest {
    Exposure exposure{.rate = 0};
    double epsilon = 0;
  };
  [[nodiscard]] Largest largest() const;
  /// The exposures that are not below another one in every respect. Their noise multiplier is relative to
  /// noise_multiplier(). \param further number of rounds to add for every miner.
  [[nodiscard]] std::vector<Exposure> largest_exposures(std::uint32_t further) const;
  /// [miners]
  [[nodiscard]] std::vector<double> epsilons() const;
  /// The largest number of rounds that were counted for any miner.
  [[nodiscard]] std::uint32_t most_rounds() const;
  [[nodiscard]] std::size_t miners() const { return rates_.size(); }
  /// What was published about a unit of this miner.
  [[nodiscard]] Exposure published_about(MinerIndex miner) const {
    if (shares_[miner] == 0) return {.rate = 0};
    return {rates_[miner], noise_multiplier_ / shares_[miner], rounds_[miner] * steps_};
  }

  void serialize(Archive& archive) { archive(rounds_, shares_); }

 private:
  std::vector<double> rates_;
  std::vector<std::uint32_t> rounds_;  // [miners] number of rounds that were counted
  std::vector<double> shares_;         // [miners] amount divided by the largest one
  double delta_, steps_, noise_multiplier_ = 0;
};

}  // namespace stakemine::privacy
