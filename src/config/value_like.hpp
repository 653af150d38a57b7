// SPDX-License-Identifier: Apache-2.0
/// Writes a number in the form of the ends of a range (config/axis.hpp).
#pragma once

#include "stakemine/config/value.hpp"

namespace stakemine::config {

/// \param number in base units. \return a quantity of the dimension of `example`, such as "5 s" or "20 %"; a plain
/// number if `example` has no unit.
[[nodiscard]] Value value_like(double number, const Value& example);

}  // namespace stakemine::config
