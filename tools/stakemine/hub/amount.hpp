// SPDX-License-Identifier: Apache-2.0
/// Reads the size of a value whose field is not known, such as "10 Mbit/s".
#pragma once

#include "stakemine/input/units.hpp"
#include "stakemine/input/value.hpp"

#include <optional>

namespace stakemine::tools::hub {

struct Amount {
  double number = 0;  ///< in base units
  config::Dimension dimension = config::Dimension::none;
};

/// Returns nothing if the value is neither a number nor a number with a unit.
[[nodiscard]] inline std::optional<Amount> amount_of(const config::Value& value) {
  using enum config::Dimension;
  if (value.is_number()) return Amount{value.number(), none};
  if (!value.is_string()) return std::nullopt;
  for (const config::Dimension dimension : {none, duration, bandwidth, speed, work, size, share})
    if (const auto number = config::parse_quantity(value.string(), dimension)) return Amount{*number, dimension};
  return std::nullopt;
}

}  // namespace stakemine::tools::hub
