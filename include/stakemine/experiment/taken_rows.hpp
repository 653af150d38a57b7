// SPDX-License-Identifier: Apache-2.0
/// Which rows of a CSV file describe the owners of a group. Groups whose stakes come from the same column divide its
/// rows, so that no row describes two owners.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::experiment {

/// The field "table" of a group, with the names and places of its rows.
struct NodeTable;

/// The rows of a group whose stakes come from a CSV file. Determined when the config is complete.
struct TakenRows {
  std::uint64_t total = 0;  ///< number of rows in the file
  /// Place of the group's first owner in a random order of all rows, which the seed determines; its other owners have
  /// the next places. Absent if no other group reads the column: the owners have the first rows, as in the file.
  std::optional<std::uint64_t> first_place;
  std::shared_ptr<const std::vector<std::string>> names;  ///< [total] identifiers of the rows; null if there are none
  bool is_shuffled = false;  ///< by the field "shuffle", which also applies to the group's other lists
  /// So many rows at the top of the file keep their places in that order, for the groups whose "shuffle" is false.
  std::uint64_t ordered_rows = 0;
};

}  // namespace stakemine::experiment
