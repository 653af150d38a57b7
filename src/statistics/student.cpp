// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/assert.hpp"
#include "stakemine/statistics/statistics.hpp"

#include "core/special_functions.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::statistics {
namespace {

constexpr double kNormalQuantile = 1.959963984540054;  // P(|Z| ≤ z) = 0.95

}  // namespace

double student_quantile(std::uint64_t degrees_of_freedom) {
  STAKEMINE_ASSERT(degrees_of_freedom >= 1);
  return student_upper_quantile(static_cast<double>(degrees_of_freedom), (1 - kConfidence) / 2);
}

std::optional<Interval> student_interval(std::span<const double> sample) {
  const auto deviation = standard_deviation(sample);
  if (!deviation) return std::nullopt;
  const double half = student_quantile(sample.size() - 1) * *deviation / std::sqrt(static_cast<double>(sample.size()));
  const double middle = mean(sample);
  return Interval{middle - half, middle + half};
}

std::optional<Interval> student_interval(std::span<const double> sample, const Interval& range) {
  std::optional<Interval> interval = student_interval(sample);
  if (!interval) return std::nullopt;
  const double middle = mean(sample);
  if (!range.contains(middle)) return interval;
  if (range.low == 0 && interval->low <= 0 && middle > 0)
    interval->low = middle * std::exp((interval->low - middle) / middle);
  return Interval{std::max(range.low, interval->low), std::min(range.high, interval->high)};
}

std::optional<Interval> widened_bootstrap_interval(std::span<const double> sample, const BootstrapKey& key,
                                                   const std::optional<Interval>& range) {
  const std::optional<Interval> plain = bootstrap_interval(sample, key);
  if (!plain || plain->low == plain->high) return plain;
  const auto count = static_cast<double>(sample.size());
  const double factor = std::sqrt(count / (count - 1)) * student_quantile(sample.size() - 1) / kNormalQuantile;
  const double middle = mean(sample);
  const Interval wide{middle + factor * (plain->low - middle), middle + factor * (plain->high - middle)};
  if (!range || !range->contains(middle)) return wide;
  return Interval{std::max(range->low, wide.low), std::min(range->high, wide.high)};
}

Interval auc_interval(double auc, double rare_rows, double other_rows) {
  STAKEMINE_ASSERT(rare_rows >= 1 && other_rows >= 1);
  const auto is_plausible = [&](double area) {
    const double square = area * area;
    const double spread = area - square + (rare_rows - 1) * (area / (2 - area) - square) +
                          (other_rows - 1) * (2 * square / (1 + area) - square);
    return (area - auc) * (area - auc) * rare_rows * other_rows <= kNormalQuantile * kNormalQuantile * spread;
  };
  const auto end_towards = [&](double outside) {
    double inside = auc;
    for (int halving = 0; halving < 40; ++halving) {
      const double middle = (inside + outside) / 2;
      (is_plausible(middle) ? inside : outside) = middle;
    }
    return inside;
  };
  return {end_towards(0), end_towards(1)};
}

Interval share_interval(double share, double count) {
  STAKEMINE_ASSERT(count >= 1);
  const double z = kNormalQuantile, weight = z * z / count;
  const double middle = (share + weight / 2) / (1 + weight);
  const double half = z / (1 + weight) * std::sqrt(share * (1 - share) / count + weight / (4 * count));
  return {std::max(0.0, middle - half), std::min(1.0, middle + half)};
}

}  // namespace stakemine::statistics
