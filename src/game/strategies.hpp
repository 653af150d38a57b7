// SPDX-License-Identifier: Apache-2.0
/// Derives strategies from those of a study: several at once, and the same ones with other numbers.
#pragma once

#include "game/options.hpp"

#include <span>
#include <string>
#include <vector>

namespace stakemine::game {

/// Returns the parts of a strategy: the option's base and the option itself at these points, ordered by name.
[[nodiscard]] std::vector<StrategyPart> parts_of(const Option& option, const std::vector<config::AxisPoint>& points);
/// Returns the strategy that consists of all parts, with a name such as "ride + split".
[[nodiscard]] StrategyPart joined(std::span<const StrategyPart> parts);

/// Returns each option of the group on top of those parts of its present strategy that change other fields.
[[nodiscard]] std::vector<Option> on_top_of(std::span<const StrategyPart> present, const std::string& group,
                                            std::span<const Option> options);

/// Gives a deviation of the config an axis for each number that it sets, for at most two. A rule that stops four
/// identities is of little use if three still pay. \return the pointers of these numbers.
std::vector<std::string> vary_numbers(Option& option);

}  // namespace stakemine::game
