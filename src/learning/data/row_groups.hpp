// SPDX-License-Identifier: Apache-2.0
/// Keeps the rows of a patient, or of another group, on one side of the split.
#pragma once

#include "stakemine/learning/dataset.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace stakemine::learning {

/// Numbers the different texts in their sorted order. Each empty text is a group of its own, with a warning.
[[nodiscard]] std::vector<std::uint32_t> number_groups(const std::string& file, const std::vector<std::string>& texts);

/// A data set without features, which can be split in place of `data`. A group has the rarest class of its rows.
[[nodiscard]] Dataset one_row_for_each_group(const Dataset& data);

/// Puts each row on the side of its group. A holder whose groups would all be tested keeps one for training.
/// \throws UserError if this leaves no test row.
[[nodiscard]] Split split_of_rows(const Dataset& data, const Split& of_groups);

/// Warns of groups on both sides, which a split column or the split of an earlier model can cause.
void warn_of_divided_groups(const Dataset& data, const Split& split);

}  // namespace stakemine::learning
