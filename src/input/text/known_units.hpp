// SPDX-License-Identifier: Apache-2.0
/// The parts of stakemine/input/units.hpp that only this project uses.
#pragma once

#include "stakemine/input/units.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace stakemine::config {

/// The number in the base unit. Absent if the unit is not legal in a config, or the result is not finite.
[[nodiscard]] std::optional<double> scale_by_unit(double number, std::string_view unit, Dimension dimension);

/// Reads a whole number in thousands, millions, billions or trillions, such as "25M" or "1.3B".
[[nodiscard]] std::optional<double> parse_short_count(std::string_view text);

/// As format_quantity(), but always in the large unit, with twelve digits. The text may parse to a neighbouring double:
/// "4.1 Gbit/s" is not exactly 4,100,000,000 bit/s.
[[nodiscard]] std::string format_rounded_quantity(double value, Dimension dimension);

}  // namespace stakemine::config
