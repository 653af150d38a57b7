// SPDX-License-Identifier: Apache-2.0
/// Reads the cells of one column as quantities: with their units, and with their gaps.
#pragma once

#include "stakemine/input/units.hpp"

#include "input/table/column_options.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/table_reader.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// Reads a sum of numbers with units, which may end with a clock's time. Slurm writes days as "2-".
/// \param short_unit_s the unit of the last number in a time such as "1:30".
[[nodiscard]] std::optional<double> seconds_of_parts(std::string_view text, double short_unit_s);
/// Returns whether a cell is empty, or has a text such as "NA".
[[nodiscard]] bool is_gap(std::string_view text);
/// Returns whether the text is as long and as mixed as an address or a public key of a chain.
[[nodiscard]] bool is_address(std::string_view text);
/// Returns whether the text is an amount with its denomination, as chains print it: "5000uatom" or "32gwei".
[[nodiscard]] bool is_coin(std::string_view text);
/// Returns whether the text is a number with a unit of time, bandwidth or speed, such as "30ms".
[[nodiscard]] bool is_measurement(std::string_view text);
/// Returns the number in a text that is a bare number or a measurement. The unit is dropped.
[[nodiscard]] std::optional<double> measured_number(std::string_view text);

inline constexpr std::string_view kMissingText =
    R"(What stands in for an empty cell or a failed measurement: a value, or "median". Default: they are refused.)";

/// Returns the value of the field "missing", or nothing for "median". \throws UserError if it is neither that nor a
/// legal value.
[[nodiscard]] std::optional<double> stand_in_of(const Value& missing, const CellRule& cell);

/// Returns the upper of the two middle values, or 0 if there are no values.
[[nodiscard]] double median_of(std::vector<double> values);

/// Collects some lines of a table for a message.
class LineList {
 public:
  void add(std::uint64_t line);
  void append(const LineList& later);
  [[nodiscard]] std::uint64_t size() const { return size_; }
  /// Returns a text such as "line 4", "lines 4 and 9" or "lines 4, 9, 12 and 20 more".
  [[nodiscard]] std::string text() const;

 private:
  std::vector<std::uint64_t> first_;
  std::uint64_t size_ = 0;
};

/// Returns the column that has the units of another one's values. It stands near it, has a name such as "unit" or
/// "bandwidth_unit", and most of its cells are units of this dimension.
[[nodiscard]] std::optional<std::size_t> column_of_units(const TableReader& table, std::size_t column,
                                                         Dimension dimension);

/// A cell's own unit comes first, then the given one, then that in the column's name, then that in a column of units,
/// and last the base unit. Durations may also be written as "2-03:04:05", "04:05", "2 days, 3:04:05" and "1h 2m 3s".
/// If the unit of a speed is given, it is also that of one processor in a cell such as "2 vCPUs" (processor_count.hpp).
class QuantityCells {
 public:
  /// \param table must outlive this. \param unit if it is empty, the column's name has no effect either.
  /// \throws UserError if it is not one of this dimension.
  QuantityCells(const TableReader& table, std::size_t column, Dimension dimension,
                const std::optional<std::string>& unit = {});

  [[nodiscard]] std::size_t column() const { return column_; }
  /// Returns the unit of bare numbers, or an empty text if nothing states one.
  [[nodiscard]] const std::string& unit() const { return unit_; }

  /// Returns the column that has the units of bare numbers, if one is used.
  [[nodiscard]] std::optional<std::size_t> unit_column() const { return units_; }

  /// Returns whether the cell is a gap, or says that a measurement failed: by a word, or by an illegal number ≤ 0.
  /// In a column of cores or GPUs, each cell that is no count is missing.
  [[nodiscard]] bool is_missing(const Range& legal);
  /// Returns the cell of the current row in the base unit, or nothing if it is no such quantity.
  [[nodiscard]] std::optional<double> value();
  /// Returns whether the last value was a number for which nothing states a unit.
  [[nodiscard]] bool lacks_unit() const { return is_bare_ && unit_.empty(); }

  /// Returns the quantities in the table's first rows. The result is empty unless they are most of the cells that are
  /// not gaps.
  [[nodiscard]] std::vector<double> sample() const;
  /// Returns whether the sample has a number for which nothing states a unit.
  [[nodiscard]] bool sample_lacks_unit() const;

 private:
  [[nodiscard]] std::optional<double> in_base(const NumberWithUnit& number) const;
  [[nodiscard]] std::string unit_beside_cell() const;
  [[nodiscard]] std::optional<double> duration_in(std::string_view text) const;
  [[nodiscard]] std::optional<double> speed_of_processors();

  const TableReader& table_;
  std::size_t column_;
  Dimension dimension_;
  std::string unit_;
  std::optional<std::size_t> units_;  // the column of units, unless unit_ replaces it
  bool is_bare_ = false, must_tell_unit_ = false, has_told_clock_ = false;
  bool counts_processors_ = false, has_told_processors_ = false;
  std::optional<ColumnRole> processors_;  // what is counted, if the name of the column says it
};

}  // namespace stakemine::config
