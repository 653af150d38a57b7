// SPDX-License-Identifier: Apache-2.0
#include "statistics/paired_intervals.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

namespace stakemine::statistics {
namespace {

// For each row, twice the number of rows of the other class with which it is in the right order. A tie counts half.
std::vector<double> doubled_right_pairs(std::span<const double> scores, std::span<const std::uint32_t> labels) {
  std::array<std::vector<double>, 2> sorted;
  for (std::size_t row = 0; row < scores.size(); ++row) sorted.at(labels[row]).push_back(scores[row]);
  for (std::vector<double>& of_class : sorted) std::ranges::sort(of_class);
  std::vector<double> pairs(scores.size());
  for (std::size_t row = 0; row < scores.size(); ++row) {
    const std::vector<double>& others = sorted.at(1 - labels[row]);
    const auto [equal, higher] = std::equal_range(others.begin(), others.end(), scores[row]);
    const auto below = static_cast<double>((equal - others.begin()) + (higher - others.begin()));
    pairs[row] = labels[row] == 1 ? below : 2 * static_cast<double>(others.size()) - below;
  }
  return pairs;
}

// For the rows of each class, by how much `first` orders a larger share of their pairs rightly than `second`.
using ClassDifferences = std::array<std::vector<double>, 2>;

ClassDifferences differences_of_rows(std::span<const double> first, std::span<const double> second,
                                     std::span<const std::uint32_t> labels) {
  const auto ones = static_cast<std::size_t>(std::ranges::count(labels, 1U));
  const std::array<std::size_t, 2> rows{labels.size() - ones, ones};
  ClassDifferences differences;
  if (rows[0] == 0 || rows[1] == 0) return differences;
  const std::vector<double> of_first = doubled_right_pairs(first, labels);
  const std::vector<double> of_second = doubled_right_pairs(second, labels);
  for (std::size_t row = 0; row < labels.size(); ++row)
    differences.at(labels[row])
        .push_back((of_first[row] - of_second[row]) / (2 * static_cast<double>(rows.at(1 - labels[row]))));
  return differences;
}

double weight_of_group(const ClassDifferences& group) {
  const auto zeros = static_cast<double>(group[0].size());
  const auto ones = static_cast<double>(group[1].size());
  return zeros * ones / (zeros + ones);
}

// A single row has no deviation of its own, so its distance from the difference of all groups counts.
double variance_of_group(const ClassDifferences& group, double overall) {
  double variance = 0;
  for (const std::vector<double>& of_class : group) {
    const double deviation = standard_deviation(of_class).value_or(of_class.front() - overall);
    variance += deviation * deviation / static_cast<double>(of_class.size());
  }
  return variance;
}

Interval difference_of_shares(double middle, double margin) {
  return {std::max(-1.0, middle - margin), std::min(1.0, middle + margin)};
}

}  // namespace

std::optional<Interval> paired_auc_interval(std::span<const double> first, std::span<const double> second,
                                            std::span<const std::uint32_t> labels) {
  const std::array ends{labels.size()};
  return grouped_auc_difference(first, second, labels, ends).value_or(GroupedAucDifference{}).interval;
}

std::optional<GroupedAucDifference> grouped_auc_difference(std::span<const double> first,
                                                           std::span<const double> second,
                                                           std::span<const std::uint32_t> labels,
                                                           std::span<const std::size_t> ends) {
  std::vector<ClassDifferences> groups;
  std::array<std::size_t, 2> rows{};
  double weights = 0;
  for (std::size_t index = 0; index < ends.size(); ++index) {
    const std::size_t begin = index == 0 ? 0 : ends[index - 1];
    const std::size_t count = ends[index] - begin;
    ClassDifferences group =
        differences_of_rows(first.subspan(begin, count), second.subspan(begin, count), labels.subspan(begin, count));
    if (group[0].empty()) continue;
    rows[0] += group[0].size();
    rows[1] += group[1].size();
    weights += weight_of_group(group);
    groups.push_back(std::move(group));
  }
  if (groups.empty()) return std::nullopt;
  GroupedAucDifference difference;
  for (const ClassDifferences& group : groups) difference.value += weight_of_group(group) / weights * mean(group[1]);
  const std::size_t rare = std::min(rows[0], rows[1]);
  if (rare < 2) return difference;
  double variance = 0;
  for (const ClassDifferences& group : groups) {
    const double share = weight_of_group(group) / weights;
    variance += share * share * variance_of_group(group, difference.value);
  }
  const double error = std::max(std::sqrt(variance), std::abs(difference.value) / static_cast<double>(rare));
  difference.interval = difference_of_shares(difference.value, student_quantile(rare - 1) * error);
  return difference;
}

std::optional<Interval> paired_share_interval(std::span<const double> first, std::span<const double> second) {
  constexpr double kNormalQuantile = 1.959963984540054;
  if (first.empty()) return std::nullopt;
  // Half a row is added to each of the four combinations.
  double only_first = 0.5;
  double only_second = 0.5;
  for (std::size_t row = 0; row < first.size(); ++row) {
    if (first[row] > second[row]) ++only_first;
    if (first[row] < second[row]) ++only_second;
  }
  const double rows = static_cast<double>(first.size()) + 2;
  const double lead = only_first - only_second;
  return difference_of_shares(lead / rows,
                              kNormalQuantile * std::sqrt(only_first + only_second - lead * lead / rows) / rows);
}

std::optional<Interval> paired_mean_interval(std::span<const double> first, std::span<const double> second) {
  std::vector<double> differences(first.size());
  std::ranges::transform(first, second, differences.begin(), std::minus{});
  return student_interval(differences);
}

std::optional<Interval> paired_root_interval(std::span<const double> first, std::span<const double> second) {
  const std::optional<Interval> of_means = paired_mean_interval(first, second);
  if (!of_means) return std::nullopt;
  const double roots = std::sqrt(mean(first)) + std::sqrt(mean(second));
  return roots > 0 ? Interval{of_means->low / roots, of_means->high / roots} : of_means;
}

}  // namespace stakemine::statistics
