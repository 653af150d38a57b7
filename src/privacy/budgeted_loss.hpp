// SPDX-License-Identifier: Apache-2.0
/// The privacy loss that a budget limits: that of a unit, or of a group of k records such as a patient's, over this run
/// and all runs that trained its starting model.
///
/// A step draws at least one of k records with the probability 1 − (1 − q)^k, and they then add at most k times as much
/// as one. The records may lie with any miners, so the least noise and the most rounds of all miners count.
#pragma once

#include "privacy/privacy_account.hpp"

#include <cstdint>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::privacy {

class BudgetedLoss {
 public:
  /// \param group_rows k ≥ 1. \param earlier [default orders] the divergences of these k units together; empty: 0.
  BudgetedLoss(std::uint64_t group_rows, std::vector<double> earlier, double delta)
      : group_rows_(static_cast<double>(group_rows)), earlier_(std::move(earlier)), delta_(delta) {}

  /// The epsilon before this run.
  [[nodiscard]] double earlier_epsilon() const;
  /// \param further number of rounds to add for every miner.
  [[nodiscard]] double epsilon(const PrivacyAccount& account, std::uint32_t further = 0) const;
  /// [default orders] \param noise_share the smallest share of its planned variance that any sum had.
  [[nodiscard]] std::vector<double> divergences(const PrivacyAccount& account, double noise_share) const;

  /// The least noise multiplier that keeps the budget if all miners take part in this many rounds. \param budget above
  /// earlier_epsilon() and least_epsilon(delta).
  [[nodiscard]] double required_noise(const PrivacyAccount& account, double budget, double rounds) const;

 private:
  /// As PrivacyAccount::largest_exposures(), but for the group.
  [[nodiscard]] std::vector<Exposure> largest_exposures(const PrivacyAccount& account, std::uint32_t further) const;
  [[nodiscard]] double divergence(const Exposure& exposure, std::size_t order) const;

  double group_rows_;
  std::vector<double> earlier_;
  double delta_;
};

/// Bounds the divergences of any `group_rows` ≥ 2 records together, if only those of a single record are known. Both
/// are [default orders]. The bound is infinite for the orders that would need an order beyond the default ones.
[[nodiscard]] std::vector<double> divergences_of_group(std::span<const double> of_record, std::uint64_t group_rows);

}  // namespace stakemine::privacy
