// SPDX-License-Identifier: Apache-2.0
/// Finds the header among the first records of a table, and names the columns.
///
/// Some programs, such as R, begin each row with a name that has no field in the header. So if every row has one field
/// more than the header, the first field is the row's name. In a comma-separated file, a decimal comma as in `3,5` also
/// produces an extra field, so row names must be unique there. Even then, the reader warns or refuses the file if two
/// neighbouring fields look like one number that was split at its decimal comma.
///
/// A line that begins with "#" is skipped if it is above the header. If the file has no other header, that line is
/// itself the header. Directly below the header, such a row may describe the columns, as `#types,text,number` does. It
/// is skipped, with a note, if none of its fields is a number, the rows below it contain numbers, and none of the first
/// rows of data begins with "#". commented_rows.hpp has the rules for other rows.
#pragma once

#include "input/table/table_layout.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace stakemine::config {

/// Holds a record that is not empty.
struct HeadRecord {
  std::size_t index = 0;  ///< among all records
  std::uint64_t line = 0;
  std::vector<std::string> cells;  ///< clean
  std::size_t filled = 0;          ///< cells with a text
  std::size_t reach = 0;           ///< cells up to the last with a text
};

/// Holds the first records of a sheet, or of a text that is read with one separator.
struct TableSample {
  TableSeparator separator = TableSeparator::comma;
  std::size_t least_gap = 1;  ///< as in TableLayout
  std::vector<HeadRecord> records{};
  std::size_t width = 0, agreeing = 0;  ///< the most frequent number of fields, and how many records have it
  std::size_t header = 0;               ///< in `records`; or the first row, if the table has no header
  bool has_wanted = false;              ///< the header has the wanted column
  std::string error{};                  ///< that ended the reading
};

/// Sets `header` and `has_wanted`.
void find_header(const TextRequest& request, TableSample& probe);

/// Sets the layout's `names`, `header_line` and `records_above`. \return the index of the first row among the records.
[[nodiscard]] std::size_t take_header(const std::string& path, const TableRequest& request, const TableSample& probe,
                                      TableLayout& layout);

/// Gives names to the columns that have none, except the first, makes equal names different, and indexes all of them.
/// The layout must have its sample. \param wanted the column that the caller needs.
void index_names(const std::string& path, const std::string& wanted, TableLayout& layout);

}  // namespace stakemine::config
