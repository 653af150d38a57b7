// SPDX-License-Identifier: Apache-2.0
/// The dot product of two vectors.
#pragma once

#include "core/tree_sum.hpp"

#include <span>

namespace stakemine::incentive {

/// Σ a_i · b_i by tree_sum. Both vectors have the same length.
[[nodiscard]] inline double dot(std::span<const double> a, std::span<const double> b) {
  return tree_sum_of(a.size(), [&](std::size_t i) { return a[i] * b[i]; });
}

}  // namespace stakemine::incentive
