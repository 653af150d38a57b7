// SPDX-License-Identifier: Apache-2.0
/// Quantities: numbers in base units, or strings with a unit ("25ms", "50 Mbit/s", "2 Gflop/s", "250 kB").
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// The dimension of a number. Numbers are stored in the dimension's base unit, which also applies to numbers without a
/// unit.
enum class Dimension {
  none,       ///< a plain number
  duration,   ///< seconds
  bandwidth,  ///< bit/s
  speed,      ///< flop/s
  work,       ///< flop
  size,       ///< bytes
  share,      ///< a fraction; "20 %" is 0.2
  inherited,  ///< the dimension of the field whose distribution has this parameter
};

/// Parses a number with a unit and converts it to base units; returns nothing if the text is not a number with a legal
/// unit. Units are case-sensitive; one space before the unit is optional. Only dimensions with an empty unit (none,
/// share) accept a number without a unit.
[[nodiscard]] std::optional<double> parse_quantity(std::string_view text, Dimension dimension);

/// The shortest text that parses back to the same bits, in the largest unit in which the number is at least 1.
[[nodiscard]] std::string format_quantity(double value, Dimension dimension);

/// "s", "bit/s", …; empty for dimensions without a unit.
[[nodiscard]] std::string_view base_unit(Dimension dimension);
/// All legal units, the base unit first.
[[nodiscard]] std::vector<std::string_view> unit_names(Dimension dimension);
/// Describes legal values for error messages, such as `a duration in seconds or with a unit, such as "25ms"`.
[[nodiscard]] std::string_view quantity_hint(Dimension dimension);

}  // namespace stakemine::config
