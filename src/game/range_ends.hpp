// SPDX-License-Identifier: Apache-2.0
/// Widens the ranges that the program has chosen for a strategy, since their ends say nothing about the network.
#pragma once

#include "game/options.hpp"

#include <cstddef>
#include <optional>
#include <vector>

namespace stakemine::game {

/// Returns the points with the next value outside the range of one axis. Absent if the present value lies inside the
/// range, if the user has chosen the range, or if the next value would be above 512 or a share below 1 %.
[[nodiscard]] std::optional<std::vector<config::AxisPoint>> beyond_end(const Option& option,
                                                                       std::vector<config::AxisPoint> points,
                                                                       std::size_t axis);

}  // namespace stakemine::game
