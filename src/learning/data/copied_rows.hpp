// SPDX-License-Identifier: Apache-2.0
/// Finds test rows that are not new.
#pragma once

#include "stakemine/learning/dataset.hpp"

#include <cstdint>
#include <vector>

namespace stakemine::learning {

/// Counts the test rows that have the features and the label of a training row. Returns 0 if the features have so few
/// values that equal rows are to be expected. \param data dense, in the source's order.
[[nodiscard]] std::uint64_t count_copied_test_rows(const Dataset& data, const Split& split);

/// [rows] Numbers the smallest groups that divide neither equal rows nor a group of the data, from 0.
[[nodiscard]] std::vector<std::uint32_t> groups_of_equal_rows(const Dataset& data);

}  // namespace stakemine::learning
