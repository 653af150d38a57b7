// SPDX-License-Identifier: Apache-2.0
/// Intervals for the difference of two models that were tested on the same rows. They are much shorter than those of
/// two independent tests, because a row that is hard for one model is usually hard for the other. Each function gives
/// the 95 % interval of `first` minus `second`, which have one finite number for each row.
#pragma once

#include "stakemine/statistics/statistics.hpp"

#include <cstdint>
#include <optional>
#include <span>

namespace stakemine::statistics {

/// For two AUCs, from the scores of the rows. The standard error is that of DeLong, DeLong and Clarke-Pearson 1988. For
/// the k rows of the rarer class, it is at least |difference| / k, since a few rows that agree prove little, and
/// Student's distribution has k − 1 degrees of freedom. Absent for k < 2. \param labels 0 or 1.
[[nodiscard]] std::optional<Interval> paired_auc_interval(std::span<const double> first, std::span<const double> second,
                                                          std::span<const std::uint32_t> labels);

/// The difference of two AUCs if rows are compared only within their group, such as a hospital.
struct GroupedAucDifference {
  double value = 0;
  std::optional<Interval> interval{};  ///< as in paired_auc_interval(), for the rows of all groups that count
};
/// A group with m and n rows of the two classes has the weight m · n / (m + n) (van Elteren 1960). Absent if no group
/// has both classes. \param ends ascending: the rows of a group end at each.
[[nodiscard]] std::optional<GroupedAucDifference> grouped_auc_difference(std::span<const double> first,
                                                                         std::span<const double> second,
                                                                         std::span<const std::uint32_t> labels,
                                                                         std::span<const std::size_t> ends);

/// For two shares, from numbers that are 0 or 1 (Agresti and Min 2005). Absent without rows.
[[nodiscard]] std::optional<Interval> paired_share_interval(std::span<const double> first,
                                                            std::span<const double> second);

/// For two means: Student's interval of the differences. Absent for fewer than two rows.
[[nodiscard]] std::optional<Interval> paired_mean_interval(std::span<const double> first,
                                                           std::span<const double> second);

/// For the roots of two means, from numbers ≥ 0: the interval of the means, divided by the sum of the roots.
[[nodiscard]] std::optional<Interval> paired_root_interval(std::span<const double> first,
                                                           std::span<const double> second);

}  // namespace stakemine::statistics
