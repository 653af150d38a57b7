// SPDX-License-Identifier: Apache-2.0
/// Finds the column of a quantity that the config does not name.
#pragma once

#include "stakemine/input/units.hpp"

#include "input/table/table_reader.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// Returns the names of the columns that are named like the key. A unit may follow the key, as in "latency_ms".
[[nodiscard]] std::vector<std::string> columns_named_like(const TableReader& table, std::string_view key,
                                                          Dimension dimension);

/// Returns the only such column, if there is one. \throws UserError if there are several, or if nothing states the unit
/// of its numbers.
[[nodiscard]] std::optional<std::string> column_named_like(const TableReader& table, std::string_view key,
                                                           Dimension dimension);

/// Describes a column whose name suggests a key of a table of nodes, as "Total Stake" suggests "stake".
struct SimilarColumn {
  std::string_view key;
  std::string name;
};

/// Returns the most likely such column for each key that has one.
[[nodiscard]] std::vector<SimilarColumn> columns_similar_to_keys(const TableReader& table);

}  // namespace stakemine::config
