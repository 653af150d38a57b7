// SPDX-License-Identifier: Apache-2.0
/// Reads a column of points in time: dates, numbers, or a day with its time in the next column.
#pragma once

#include "input/table/column_dates.hpp"
#include "input/table/column_options.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/split_time.hpp"
#include "input/table/table_reader.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// Whether the cell is a gap, or stands for a time that has not come, like Slurm's "Unknown".
[[nodiscard]] bool is_unknown_time(std::string_view text);

class InstantColumn {
 public:
  /// \param table must outlive this. \param unit is passed to QuantityCells.
  /// \param ends of the tasks, which help to tell the order of day and month; or else the same column as `times`.
  InstantColumn(const TableReader& table, std::size_t times, std::size_t ends, const TableFormat& format,
                const std::optional<std::string>& unit);

  /// Returns the time of the current row in seconds, or infinity if it is unknown.
  [[nodiscard]] double time_or_never_s();
  /// The same for a time that must be known, and whose unit matters. \throws UserError
  [[nodiscard]] double time_s();

 private:
  const TableReader& table_;
  QuantityCells cells_;
  ColumnDates dates_;
  std::optional<SplitTime> split_;
};

struct NamedInstants {
  std::string column;
  std::optional<std::string> unit;  ///< of bare numbers; absent: that in the column's name, or seconds
};

/// Returns the time of each row that `rows` chooses, in seconds. There is at least one.
/// \throws UserError `file:line: …` for a cell without a time.
[[nodiscard]] std::vector<double> read_instants(const ColumnOptions& rows, const NamedInstants& instants);

}  // namespace stakemine::config
