// SPDX-License-Identifier: Apache-2.0
/// How often each miner takes part if miners are drawn independently of each other.
#pragma once

#include <optional>
#include <span>
#include <vector>

namespace stakemine::learning {

/// The rates min(maximum_rate, c · weight), where c is such that they add up to `expected`, the mean number of miners
/// in a round. O(n log n). \param weights ≥ 0. \param expected ≥ 0. \param maximum_rate in (0, 1]. \return nothing if
/// the miners with a weight above 0 cannot reach `expected`.
[[nodiscard]] std::optional<std::vector<double>> participation_rates(std::span<const double> weights, double expected,
                                                                     double maximum_rate);

}  // namespace stakemine::learning
