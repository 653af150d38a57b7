// SPDX-License-Identifier: Apache-2.0
/// Compares stored results by their names: the columns and measures of tables, the keys of summary.json, and the topics
/// of findings.json. A release may add names, and must keep the others.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace stakemine::report {

/// Returns the names that the first folder has and the second lacks, each as a file and a name in it. The name is empty
/// if the whole file is missing. \throws UserError if a file cannot be read.
[[nodiscard]] std::vector<std::vector<std::string>> lost_names(const std::filesystem::path& before,
                                                               const std::filesystem::path& after);

enum class ComparedNames : std::uint8_t {
  all,
  shared,  ///< A column or a measure that only one table has is no difference.
};

struct TableDifference {
  std::uint64_t lines = 0;  ///< the number of rows that differ
  std::uint64_t first = 0;  ///< the line of the first of them
  /// The cells in which that row differs, each as its column and the two texts. A missing cell is empty.
  std::vector<std::vector<std::string>> cells{};
  /// The table of a study begins with its axes. These are their values in that row, such as "nodes = 10".
  std::string axes{};
  std::size_t study_cells = 0, different_study_cells = 0;  ///< the combinations of such values
};

/// Compares two CSV files row by row, and finds their columns by name. A missing file has no rows.
[[nodiscard]] TableDifference table_difference(const std::filesystem::path& left, const std::filesystem::path& right,
                                               ComparedNames names);

}  // namespace stakemine::report
