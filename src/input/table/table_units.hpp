// SPDX-License-Identifier: Apache-2.0
/// Units as they are written in tables. Beside those of a config (units.hpp), these are spellings such as "Mbps",
/// "Mb/s", "TFLOPS" and "msec".
#pragma once

#include "stakemine/input/units.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace stakemine::config {

/// Converts a number to the base unit, to the same bits as parse_quantity(). Absent if the unit is not one of this
/// dimension.
[[nodiscard]] std::optional<double> in_base_unit(double number, std::string_view unit, Dimension dimension);

/// The unit that the name of a column states, such as "ms" for "ping_ms"; empty if it states none.
[[nodiscard]] std::string unit_in_name(std::string_view name, Dimension dimension);

/// \throws UserError `PATH: the unit … is not legal` with the legal units, if it is not one of this dimension.
void check_unit(const std::string& path, std::string_view unit, Dimension dimension);

/// Empty if real links and machines have this value, with a wide margin. \param field its key, such as "latency".
[[nodiscard]] std::string_view likely_unit(double value, Dimension dimension, std::string_view field);

}  // namespace stakemine::config
