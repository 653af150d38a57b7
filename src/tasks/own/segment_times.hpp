// SPDX-License-Identifier: Apache-2.0
/// Tells unequal shards from noise, in repeated measurements of the same ranges.
#pragma once

#include <cstdint>
#include <vector>

namespace stakemine::tasks {

/// The median. \param values at least one.
[[nodiscard]] double middle_value(std::vector<double> values);

/// Halves the segments again and again. The shards of two halves count as equal, unless their difference clearly
/// exceeds its scatter between the passes. This resembles the hard thresholding of Haar wavelets.
/// \param passes_s [passes ≥ 3, segments] the time of each equal_range(), ≥ 0. \return [segments]
[[nodiscard]] std::vector<double> segment_times_s(const std::vector<std::vector<double>>& passes_s,
                                                  std::uint64_t shards);

}  // namespace stakemine::tasks
