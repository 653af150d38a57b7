// SPDX-License-Identifier: Apache-2.0
/// How much less the test rows tell if they come in groups, such as the visits of a patient.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::experiment {

/// The factor, ≥ 1, by which groups raise the squared width of the interval of a mean (Kish 1965). The variance is that
/// of the jackknife which leaves out one group at a time. Few groups count by Student's quantile (Korn and Graubard
/// 1998). If the values do not vary, each group counts as one row. \param values, groups one for each row; at least
/// one.
[[nodiscard]] double design_effect(std::span<const double> values, std::span<const std::uint32_t> groups);

/// What each row adds to the error of an AUC, whose variance is then that of their mean (DeLong and others 1988;
/// Obuchowski 1997). \param labels 1 for the positive class, else 0.
[[nodiscard]] std::vector<double> influences_on_auc(std::span<const double> scores,
                                                    std::span<const std::uint32_t> labels);

}  // namespace stakemine::experiment
