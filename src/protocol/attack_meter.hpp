// SPDX-License-Identifier: Apache-2.0
/// Measures how much influence the attackers' updates had on the aggregate. It uses information that the aggregation
/// rule does not have: which updates come from attackers.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"

#include <optional>
#include <vector>

namespace stakemine::protocol {

enum class AttackMeter { off, on };

struct AttackMeasure {
  /// The share of the attackers' updates, and of all others, that the rule did not use: 1 − Aggregate::used_shares,
  /// averaged over the updates. If the rule does not report them, only rejected updates count as unused; no value if it
  /// reports neither.
  std::optional<double> rejected, honest_rejected;
  /// ‖R − R_h‖ / ‖M − M_h‖: R is the rule's aggregate of all updates, R_h that of the honest updates alone, and M and
  /// M_h are the same for the weighted mean. 0: the attack had no effect; 1: the rule protects no better than a mean.
  /// No value if one of the four does not exist or the mean did not change.
  std::optional<double> let_through;
};

/// \param is_attack [n] whether an attacker sent the update. \param combined the aggregate of the updates, computed
/// with Diagnostics::used_shares. \param before the rule's memory before it computed that. \param meter off: leaves out
/// let_through, which costs one more run of the rule and O(nd).
[[nodiscard]] AttackMeasure measure_attack(const aggregation::Aggregator& rule, const aggregation::Updates& updates,
                                           const std::vector<bool>& is_attack, const aggregation::Aggregate& combined,
                                           const aggregation::Memory& before, AttackMeter meter);

}  // namespace stakemine::protocol
