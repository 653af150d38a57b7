// SPDX-License-Identifier: Apache-2.0
/// Filters and sorts the table of runs.
#pragma once

#include "stakemine/hub/run_table.hpp"

#include <string_view>

namespace stakemine::tools::hub {

/// Returns the rows that match all terms of the filter: words, and comparisons such as `accuracy > 95%` or
/// `/aggregation=krum`. \throws UserError with the first term that cannot be read.
[[nodiscard]] RunRows filtered(RunRows rows, std::string_view filter);

/// Sorts quantities by their size, texts by their letters and numbers, and missing values last.
/// \param column a key of a row, or a pointer; with a minus sign before it for a descending order.
[[nodiscard]] RunRows sorted(const RunRows& rows, std::string_view column);

}  // namespace stakemine::tools::hub
