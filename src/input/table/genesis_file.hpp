// SPDX-License-Identifier: Apache-2.0
/// Finds the stakes in a genesis file of Cosmos.
#pragma once

#include "input/table/json_table.hpp"

namespace stakemine::config {

/// Returns the list that best tells the stakes, or nothing if these are not the lists of a genesis file.
[[nodiscard]] std::optional<std::string> stake_list_of_genesis(const JsonParts& lists);
/// Gives a "stake" to each transaction that creates a validator, and to each account with coins.
[[nodiscard]] Value::Array genesis_rows(const std::string& path, const Value& document, const Value::Array& list);

}  // namespace stakemine::config
