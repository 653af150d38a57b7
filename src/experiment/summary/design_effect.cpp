// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/design_effect.hpp"

#include "stakemine/statistics/statistics.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <map>
#include <numeric>
#include <span>
#include <vector>

namespace stakemine::experiment {

double design_effect(std::span<const double> values, std::span<const std::uint32_t> groups) {
  constexpr double kQuantileOfMany = 1.959963984540054;
  const auto rows = static_cast<double>(values.size());
  const double mean = std::accumulate(values.begin(), values.end(), 0.0) / rows;
  struct Group {
    double rows = 0, deviation = 0;
  };
  std::map<std::uint32_t, Group> sums;
  double squares = 0;
  for (std::size_t row = 0; row < values.size(); ++row) {
    Group& group = sums[groups[row]];
    ++group.rows;
    group.deviation += values[row] - mean;
    squares += (values[row] - mean) * (values[row] - mean);
  }
  const auto count = static_cast<double>(sums.size());
  if (count < 2 || !std::isfinite(squares) || squares == 0) return rows / count;
  double variance = 0;
  for (const auto& [index, group] : sums) {
    const double shift = group.deviation / (rows - group.rows);
    variance += shift * shift * (count - 1) / count;
  }
  const double widening = statistics::student_quantile(sums.size() - 1) / kQuantileOfMany;
  return std::clamp(widening * widening * variance * rows * (rows - 1) / squares, 1.0, rows);
}

std::vector<double> influences_on_auc(std::span<const double> scores, std::span<const std::uint32_t> labels) {
  std::vector<double> influences(scores.size());
  std::array<std::vector<double>, 2> of_class;
  for (std::size_t row = 0; row < scores.size(); ++row) {
    if (std::isnan(scores[row])) return influences;
    of_class.at(labels[row]).push_back(scores[row]);
  }
  if (of_class[0].empty() || of_class[1].empty()) return influences;
  for (std::vector<double>& sorted : of_class) std::ranges::sort(sorted);
  for (std::size_t row = 0; row < scores.size(); ++row) {
    const std::vector<double>& others = of_class.at(1 - labels[row]);
    const auto equal = std::ranges::equal_range(others, scores[row]);
    const double below = (static_cast<double>(equal.begin() - others.begin()) + static_cast<double>(equal.size()) / 2) /
                         static_cast<double>(others.size());
    influences[row] = labels[row] == 1 ? below : 1 - below;
  }
  const double auc = statistics::mean(influences);
  for (std::size_t row = 0; row < scores.size(); ++row)
    influences[row] = (influences[row] - auc) * static_cast<double>(scores.size()) /
                      static_cast<double>(of_class.at(labels[row]).size());
  return influences;
}

}  // namespace stakemine::experiment
