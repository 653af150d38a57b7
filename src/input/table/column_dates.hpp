// SPDX-License-Identifier: Apache-2.0
/// Reads the points in time of a table, with one order of day and month for all their columns.
#pragma once

#include "stakemine/input/table_format.hpp"

#include "input/table/dates.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/table_reader.hpp"

#include <cstddef>
#include <optional>
#include <string_view>

namespace stakemine::config {

/// The order that reads the most dates is taken. In a tie, it is the one in which the periods are shorter, and then day
/// first.
class ColumnDates {
 public:
  /// Finds the order in the table's sample. \param table must outlive this. \param end the same column as `start`,
  /// unless the rows are periods.
  ColumnDates(const TableReader& table, std::size_t start, std::size_t end);

  /// If the sample leaves the order open, the whole file may decide it. Warns of what remains a guess.
  void settle(const TableFormat& format);

  [[nodiscard]] DateOrder order() const { return order_; }
  /// Returns the seconds since 1970, or nothing if the text is no date.
  [[nodiscard]] std::optional<double> seconds_of(std::string_view text) const;
  /// Returns the same, or else the number in the text.
  [[nodiscard]] std::optional<double> sampled_time(std::string_view text) const;
  /// Returns the cell of the current row in seconds. \throws UserError unless it is a date or has a value.
  [[nodiscard]] double read(QuantityCells& cells) const;

 private:
  void add_row(std::string_view start, std::string_view end);
  void choose_order();

  const TableReader& table_;
  std::size_t start_, end_;
  DateEvidence evidence_;
  double excess_of_day_first_s_ = 0;  // by which the periods are longer than with the month first
  DateOrder order_ = DateOrder::day_first;
};

}  // namespace stakemine::config
