// SPDX-License-Identifier: Apache-2.0
/// The privacy that was really lost. A PrivacyAccount has what the coordinator plans with: the rounds of one run, each
/// with its full noise. This adds the noise that miners have left out, and what the starting model reveals. Rényi
/// divergences of different releases add up (Mironov 2017, arXiv:1702.07476).
#pragma once

#include "privacy/privacy_account.hpp"

#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::privacy {

/// Not thread-safe. Memory: 4 bytes for each miner and each different amount of missing noise.
class TotalLoss {
 public:
  /// \param earlier [default orders] the divergences with which every miner begins; empty: 0.
  TotalLoss(std::vector<double> earlier, double delta) : earlier_(std::move(earlier)), delta_(delta) {}

  /// A sum that `account` has counted for these miners had only a share in (0, 1) of its planned variance.
  void count_weak_sum(const PrivacyAccount& account, std::span<const MinerIndex> miners, double noise_share);
  [[nodiscard]] double least_noise_share() const { return weak_sums_.empty() ? 1 : weak_sums_.begin()->first; }

  [[nodiscard]] double largest_epsilon(const PrivacyAccount& account) const;
  /// [miners]
  [[nodiscard]] std::vector<double> epsilons(const PrivacyAccount& account) const;
  /// [default orders] the largest of any miner.
  [[nodiscard]] std::vector<double> largest_divergences(const PrivacyAccount& account) const;
  /// Whether the account alone has all losses.
  [[nodiscard]] bool is_as_planned() const { return earlier_.empty() && weak_sums_.empty(); }

  void serialize(Archive& archive) { archive(weak_sums_); }

 private:
  class Divergences;
  /// The miners who have not lost less than another one in every respect.
  [[nodiscard]] std::vector<MinerIndex> most_exposed(const PrivacyAccount& account) const;

  std::vector<double> earlier_;
  double delta_;
  std::map<double, std::vector<std::uint32_t>> weak_sums_;  // [miners] their number, by the share of the variance
};

/// The epsilon that divergences of the default orders prove.
[[nodiscard]] double epsilon_of_divergences(std::span<const double> divergences, double delta);

}  // namespace stakemine::privacy
