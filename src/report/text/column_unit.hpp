// SPDX-License-Identifier: Apache-2.0
/// Gives all durations of a column one unit, and all sizes in bytes too. It reads the written cells, so it serves every
/// table, whichever function has written its numbers.
#pragma once

#include "report/text/table.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

class ColumnUnit {
 public:
  /// Leaves all texts as they are.
  ColumnUnit() = default;
  /// Chooses the unit in which these cells are shortest.
  explicit ColumnUnit(std::span<const std::string> cells);

  /// Rewrites a cell, such as "95 min ± 20 min" as "5,700 s ± 1,200 s". It invents no digits, and leaves a cell that
  /// begins with a word as it is.
  [[nodiscard]] std::string convert(std::string_view cell) const;

 private:
  std::string_view name_;
};

/// The unit of each column. Texts stay as they are, and so do the columns that name the rows: the user wrote those.
[[nodiscard]] std::vector<ColumnUnit> units_of_columns(const TextRows& rows);
/// The rows in these units.
[[nodiscard]] TextRows in_column_units(TextRows rows);

}  // namespace stakemine::report
