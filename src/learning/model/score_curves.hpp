// SPDX-License-Identifier: Apache-2.0
/// Shows how a model of two classes behaves at all thresholds, and whether its risks can be taken literally.
#pragma once

#include "stakemine/core/matrix.hpp"
#include "stakemine/learning/classifier_scores.hpp"

#include <cstddef>
#include <cstdint>
#include <span>

namespace stakemine::learning {

/// Sets `roc` and, if the scores have a `predicted_rate`, `risk_groups`. The curve has at most 101 points, all of which
/// lie on the exact one. There are at most ten groups, of about equal size; rows with the same risk stay together. Sets
/// nothing if an output is not a number. \param outputs [m, 2]. \param labels [m].
void add_curves(ConstMatrix outputs, std::span<const std::uint32_t> labels, std::size_t positive,
                ClassifierScores& scores);

}  // namespace stakemine::learning
