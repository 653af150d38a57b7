// SPDX-License-Identifier: Apache-2.0
#include "protocol/attack_meter.hpp"

#include "stakemine/core/matrix.hpp"

#include "core/tree_sum.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::protocol {
namespace {

double distance(const std::vector<double>& a, const std::vector<double>& b) {
  std::vector<double> squares(a.size());
  for (std::size_t i = 0; i < a.size(); ++i) squares[i] = (a[i] - b[i]) * (a[i] - b[i]);
  return std::sqrt(tree_sum(squares));
}

// The share of the attackers' updates (or of all others) that the rule did not use, averaged over these updates.
std::optional<double> share_rejected(const std::vector<bool>& is_attack, bool of_attackers,
                                     const aggregation::Aggregate& combined) {
  if (combined.used_shares.empty() && combined.rejected.empty()) return std::nullopt;
  std::vector<double> left_out;
  for (std::size_t row = 0; row < is_attack.size(); ++row) {
    if (is_attack[row] != of_attackers) continue;
    const bool is_rejected = std::ranges::binary_search(combined.rejected, row);
    left_out.push_back(is_rejected ? 1 : combined.used_shares.empty() ? 0 : 1 - combined.used_shares[row]);
  }
  return left_out.empty() ? 0 : tree_sum(left_out) / static_cast<double>(left_out.size());
}

}  // namespace

AttackMeasure measure_attack(const aggregation::Aggregator& rule, const aggregation::Updates& updates,
                             const std::vector<bool>& is_attack, const aggregation::Aggregate& combined,
                             const aggregation::Memory& before, AttackMeter meter) {
  AttackMeasure measure{.rejected = share_rejected(is_attack, true, combined),
                        .honest_rejected = share_rejected(is_attack, false, combined),
                        .let_through = {}};
  if (meter == AttackMeter::off || combined.refused()) return measure;
  const auto honest_count = static_cast<std::size_t>(std::ranges::count(is_attack, false));
  Matrix rows{honest_count, updates.rows.columns()};
  std::vector<double> weights;
  std::vector<MinerIndex> senders;
  updates.rows.visit([&](auto matrix) {
    for (std::size_t row = 0; row < is_attack.size(); ++row) {
      if (is_attack[row]) continue;
      std::ranges::copy(matrix.row(row), rows.row(weights.size()).begin());
      weights.push_back(updates.weights[row]);
      if (!updates.senders.empty()) senders.push_back(updates.senders[row]);
    }
  });
  aggregation::Updates all = updates, honest = updates;
  all.diagnostics = honest.diagnostics = aggregation::Diagnostics::nothing;
  honest.rows = rows.view();
  honest.weights = weights;
  honest.senders = senders;
  aggregation::Memory memory = before;
  const aggregation::Aggregate honest_aggregate = rule.try_aggregate(honest, memory);
  const auto mean = aggregation::Aggregator::family().choose("mean").make();
  const aggregation::Aggregate mean_of_all = mean->try_aggregate(all), mean_of_honest = mean->try_aggregate(honest);
  if (honest_aggregate.refused() || mean_of_all.refused() || mean_of_honest.refused()) return measure;
  const double mean_shift = distance(mean_of_all.result, mean_of_honest.result);
  if (mean_shift > 0 && std::isfinite(mean_shift))
    measure.let_through = distance(combined.result, honest_aggregate.result) / mean_shift;
  return measure;
}

}  // namespace stakemine::protocol
