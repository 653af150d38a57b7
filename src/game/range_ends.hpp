// SPDX-License-Identifier: Apache-2.0
/// Widens the ranges that the program has chosen for strategies and rules. Their ends say nothing about the network.
#pragma once

#include "game/options.hpp"

#include <cstddef>
#include <optional>
#include <vector>

namespace stakemine::game {

inline constexpr std::uint64_t kWidestNumber = 512;

struct StrategyReport;
/// Whether the strategy splits into kWidestNumber identities.
[[nodiscard]] bool has_most_identities(const StrategyReport& strategy);

/// Returns the points with the next value outside the range of one axis. Absent if the present value lies inside the
/// range, if the user has chosen the range, or if the next value would be above 512 or a share below 1 %.
[[nodiscard]] std::optional<std::vector<config::AxisPoint>> beyond_end(const Option& option,
                                                                       std::vector<config::AxisPoint> points,
                                                                       std::size_t axis);

/// Returns the next end for the range of a built-in rule. Absent if the user has chosen the rule, or if a stricter
/// value is illegal or cannot help. \param identities of the strategy that still gains.
[[nodiscard]] std::optional<config::Value> wider_end(const config::AxisConfig& rule,
                                                     const experiment::ExperimentConfig& config,
                                                     const RuleLimits& limits, std::uint64_t identities);

}  // namespace stakemine::game
