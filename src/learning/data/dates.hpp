// SPDX-License-Identifier: Apache-2.0
/// Turns dates into numbers.
#pragma once

#include "stakemine/learning/features.hpp"

#include <string_view>

namespace stakemine::learning {

/// Parses a date such as 2024-03-31 or 31.3.2024 14:05. \param[out] days since 1970-01-01; the time is a fraction.
/// \return false if the text is no date in this order, with a year from 1000 to 9999.
[[nodiscard]] bool parse_date(std::string_view text, DateOrder order, double& days);

}  // namespace stakemine::learning
