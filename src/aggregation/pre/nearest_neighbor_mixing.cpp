// SPDX-License-Identifier: Apache-2.0
#include "aggregation/nearest_first.hpp"
#include "aggregation/pair_distances.hpp"
#include "aggregation/pre/pre_aggregators.hpp"
#include "aggregation/row_kernels.hpp"
#include "core/interruption.hpp"

#include <algorithm>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::aggregation {

std::string NearestNeighborMixing::do_apply(PreparedRows& rows) const {
  const double total = rows.total_weight, hostile = rows.hostile_weight;
  if (hostile >= total)
    return fmt::format("byzantine_weight: must be below the total weight {}, but is {}", total, hostile);
  const std::size_t count = rows.weights.size();
  if (std::string refusal = PairDistances::refusal(count); !refusal.empty()) return refusal;
  // Rows of weight zero are replaced too, but do not influence others.
  std::vector<std::size_t> order(count);
  std::iota(order.begin(), order.end(), 0);
  const std::vector<std::size_t> all = order;
  const PairDistances distances({.rows = rows.rows.view(),
                                 .weights = rows.weights,
                                 .live = all,
                                 .rejected = {},
                                 .total_weight = total,
                                 .hostile_weight = hostile},
                                PairDistances::Precision::native);
  Matrix mixed(count, rows.rows.columns);
  std::vector<double> taken(count);
  for (std::size_t row = 0; row < count; ++row) {
    interruption_point();
    const auto from = distances.from(row);
    put_nearest_first(
        order, total - hostile, [&](std::size_t other) { return std::pair{from[other], other}; },
        [&](std::size_t other) { return rows.weights[other]; });
    std::ranges::fill(taken, 0.0);
    double left = total - hostile;
    for (const std::size_t other : order) {
      if (left <= 1e-12 * total) break;
      taken[other] = std::min(rows.weights[other], left);
      left -= rows.weights[other];
    }
    weighted_mean(rows.rows.view(), taken, mixed.row(row));
  }
  rows.rows = std::move(mixed);
  rows.used_shares.clear();
  return {};
}

}  // namespace stakemine::aggregation
