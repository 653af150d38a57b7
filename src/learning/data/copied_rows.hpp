// SPDX-License-Identifier: Apache-2.0
/// Finds test rows that are not new.
#pragma once

#include "stakemine/learning/dataset.hpp"

#include <cstdint>

namespace stakemine::learning {

/// Counts the test rows that have the features and the label of a training row, and names the first ones in a warning.
/// Returns 0 if the features have so few values that equal rows are to be expected. \param data dense, in the source's
/// order.
[[nodiscard]] std::uint64_t report_copied_rows(const Dataset& data, const Split& split);

}  // namespace stakemine::learning
