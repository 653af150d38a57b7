// SPDX-License-Identifier: Apache-2.0
/// Finds the names and the values of a matrix between regions. Its rows, its columns or both may lack their names.
#pragma once

#include "input/table/table_reader.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::config {

struct MatrixLayout {
  /// The column that names the rows. If it is absent, the rows are the destinations, in their order.
  std::optional<std::size_t> sources{};
  std::size_t first_value = 0;              ///< a column
  std::vector<std::string> destinations{};  ///< of the columns from `first_value` on
  /// Rows and columns have the same names, or the values form a square with a distinct diagonal.
  bool is_evident = false;
  std::string note{}, warning{};  ///< what was assumed, and what is in doubt; may be empty
};

/// \param format with which the table was opened. A regular file may be read again, to count its rows.
[[nodiscard]] MatrixLayout matrix_layout(const TableReader& table, const TableFormat& format);

/// Names that are numbers look like values, and ascending values look like names. \return the format with the other
/// choice of a header, if only that makes the table an evident matrix.
[[nodiscard]] std::optional<TableFormat> corrected_matrix_format(const TableReader& table, const TableFormat& format);

}  // namespace stakemine::config
