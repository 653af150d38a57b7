// SPDX-License-Identifier: Apache-2.0
/// Reads tables that JSON stores column by column, as pandas writes them.
#pragma once

#include "stakemine/input/value.hpp"

namespace stakemine::config {

/// Returns whether the value is a list of so many numbers, texts or other single values.
[[nodiscard]] bool is_list_of_size(const Value& value, std::size_t size);

/// Returns an object for each row of {"stake": [5, 3]}, of {"stake": {"0": 5, "1": 3}}, and of
/// {"columns": ["stake"], "data": [[5], [3]]}. Names of rows get the key "key". Any other shape gives no rows.
[[nodiscard]] Value::Array rows_of_columns(const Value& document);

}  // namespace stakemine::config
