// SPDX-License-Identifier: Apache-2.0
#include "incentive/agreement.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include "core/radix_sort.hpp"
#include "core/tree_sum.hpp"
#include "incentive/dot.hpp"

#include <algorithm>
#include <cmath>
#include <string_view>
#include <vector>

#include <fmt/core.h>

namespace stakemine::incentive {
namespace {

void check_finite(std::span<const double> values, std::string_view name) {
  for (std::size_t i = 0; i < values.size(); ++i)
    if (!std::isfinite(values[i]))
      throw UserError(fmt::format("{}: entry {} is {}; all must be finite", name, i, values[i]));
}

// Returns a function from an index to the share of that value.
auto shares(std::span<const double> values, std::string_view name) {
  double largest = 0;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (!(values[i] >= 0 && std::isfinite(values[i])))
      throw UserError(fmt::format("{}: entry {} is {}; all must be finite and ≥ 0", name, i, values[i]));
    largest = std::max(largest, values[i]);
  }
  if (largest == 0) throw UserError(fmt::format("{}: the total is 0; at least one must be positive", name));
  const auto scaled = [=](std::size_t i) { return values[i] / largest; };  // so that no sum overflows
  return [scaled, total = tree_sum_of(values.size(), scaled)](std::size_t i) { return scaled(i) / total; };
}

/// Twice each rank minus (n + 1): an integer even for averaged ties, with sum 0.
std::vector<double> centered_ranks(std::span<const double> values) {
  const std::size_t n = values.size();
  const std::vector<KeyedIndex> order = ascending_keys(values);
  std::vector<double> ranks(n);
  for (std::size_t first = 0, end = 0; first < n; first = end) {
    while (end < n && order[end].key == order[first].key) ++end;
    for (std::size_t k = first; k < end; ++k)
      ranks[order[k].index] = static_cast<double>(first) + static_cast<double>(end) - static_cast<double>(n);
  }
  return ranks;
}

}  // namespace

double share_distance(std::span<const double> x, std::span<const double> y) {
  STAKEMINE_ASSERT(x.size() == y.size(), "expected one entry per holder");
  const auto share_of_x = shares(x, "x"), share_of_y = shares(y, "y");
  return tree_sum_of(x.size(), [&](std::size_t i) { return std::abs(share_of_x(i) - share_of_y(i)); });
}

RankCorrelation::RankCorrelation(std::span<const double> x) {
  check_finite(x, "x");
  centered_ = centered_ranks(x);
}

double RankCorrelation::with(std::span<const double> y) const {
  STAKEMINE_ASSERT(centered_.size() == y.size(), "expected one entry per holder");
  check_finite(y, "y");
  const std::vector<double>& a = centered_;
  const std::vector<double> b = centered_ranks(y);
  const double spread = std::sqrt(dot(a, a)) * std::sqrt(dot(b, b));
  return spread == 0 ? 0 : std::clamp(dot(a, b) / spread, -1.0, 1.0);
}

}  // namespace stakemine::incentive
