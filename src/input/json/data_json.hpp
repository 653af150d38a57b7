// SPDX-License-Identifier: Apache-2.0
/// Parses the JSON of tables and topologies, in which Python writes numbers that JSON does not have.
#pragma once

#include "stakemine/input/value.hpp"

#include <string>
#include <string_view>

namespace stakemine::config {

/// Works like parse_json(), but `NaN` becomes null, which is a gap. `Infinity` and `-Infinity` become the texts "inf"
/// and "-inf", as a CSV file has them.
[[nodiscard]] Value parse_data_json(std::string_view text, const std::string& source);

}  // namespace stakemine::config
