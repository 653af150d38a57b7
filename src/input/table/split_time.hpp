// SPDX-License-Identifier: Apache-2.0
/// Reads a point in time whose date and time of day stand in two columns.
#pragma once

#include "stakemine/input/table_format.hpp"

#include "input/table/dates.hpp"
#include "input/table/table_reader.hpp"

#include <cstddef>
#include <optional>
#include <string>

namespace stakemine::config {

struct DayAndClock {
  std::size_t day = 0, clock = 0;  ///< columns
};

/// Finds the other half of a column that has only dates, or only times of day. The names of the two must agree, as
/// "start_date" and "start_time" do. A plain "date" also fits a "start" or an "end". Without a header, the date is
/// first.
[[nodiscard]] std::optional<DayAndClock> split_time_of(const TableReader& table, std::size_t column);

class SplitTime {
 public:
  /// Notes that the columns are joined, and warns if the order of day and month is a guess.
  SplitTime(const TableReader& table, DayAndClock columns, const TableFormat& format);
  SplitTime(const TableReader& table, DayAndClock columns, DateOrder order);

  [[nodiscard]] const DayAndClock& columns() const { return columns_; }
  /// Returns the seconds since 1970 for the current row. An empty date is that of the last row, and an empty time is
  /// midnight. \throws UserError for other texts.
  [[nodiscard]] double read(const TableReader& table);

 private:
  DayAndClock columns_;
  DateOrder order_;
  std::string day_;  // the last date
};

/// Reads a start and an end that are both split. An end without a date of its own shares that of the start.
struct SplitPeriod {
  /// Returns nothing unless the columns are such a start and such an end.
  [[nodiscard]] static std::optional<SplitPeriod> open(const TableReader& table, std::size_t start, std::size_t end,
                                                       const TableFormat& format);
  /// If both share one date, an end before the start is on the next day.
  [[nodiscard]] double read_end(const TableReader& table, double start_s);

  SplitTime start, end;
};

}  // namespace stakemine::config
