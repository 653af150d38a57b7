// SPDX-License-Identifier: Apache-2.0
/// The step of parse_quantity() that tables share with configs.
#pragma once

#include "stakemine/config/units.hpp"

#include <optional>
#include <string_view>

namespace stakemine::config {

/// The number in the base unit. Absent if the unit is not legal in a config, or the result is not finite.
[[nodiscard]] std::optional<double> scale_by_unit(double number, std::string_view unit, Dimension dimension);

}  // namespace stakemine::config
