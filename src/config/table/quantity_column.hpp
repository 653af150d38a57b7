// SPDX-License-Identifier: Apache-2.0
/// Reads a column of stakes, speeds, latencies or other quantities from a table.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/config/distributions.hpp"

#include "config/table/column_roles.hpp"
#include "config/table/quantity_cells.hpp"
#include "config/table/row_filter.hpp"

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::config {

/// Returns the values in base units. A last row that holds their total is left out. \param field the key of the config
/// that gets the values, such as "latency"; it tells which values are plausible, and "shard_time" is read by
/// read_task_times(). \throws UserError `file:line: …` for the first cell that is not legal according to `cell`.
[[nodiscard]] std::shared_ptr<const std::vector<double>> read_quantity_column(const CsvColumn::Options& options,
                                                                              const FieldOptions& cell,
                                                                              std::string_view field);

/// Works like read_quantity_column() on the rest of an open table. \param is_left_out is asked once about each row that
/// RowFilter takes.
[[nodiscard]] std::vector<double> read_quantity_rows(TableReader& table, std::size_t column,
                                                     const CsvColumn::Options& options, const FieldOptions& cell,
                                                     std::string_view field, const std::function<bool()>& is_left_out);

/// Describes the fields of CsvColumn::Options as T's own.
template <class T>
Description<T>&& describe_quantity_column(Description<T>&& description) {
  return std::move(description)
      .template field<InputFile>("path", &T::path, "The table: CSV, also compressed with gzip, or xlsx.",
                                 {.required = true})
      .template field<std::string>("column", &T::column,
                                   "Name of the column. Its cells are numbers, with or without a unit.",
                                   {.required = true})
      .template field<std::optional<std::string>>(
          "unit", &T::unit,
          R"(The unit of cells that have none, such as "ms". Default: the unit in the column's name, as in "ping_ms", )"
          R"(or else the base unit. For a speed, it is also that of one processor in cells such as "2 vCPUs".)")
      .template field<std::optional<double>>("divide_by", &T::divide_by,
                                             "Divisor of every value, such as 1e18 for stakes with 18 decimals.",
                                             {.range = above(0)})
      .template field<std::optional<bool>>("round_trip", &T::round_trip,
                                           "Whether the cells are times there and back, which are halved. Default: "
                                           R"(true for a latency whose column has a name such as "rtt" or "ping".)")
      .template field<std::optional<Value>>("where", &T::where, kWhereText)
      .template field<std::optional<std::string>>("distinct", &T::distinct, kDistinctText)
      .template field<std::optional<std::string>>("count_column", &T::count_column, kCountColumnText)
      .template field<std::optional<Value>>("missing", &T::missing, kMissingText)
      .template field<std::optional<std::string>>(
          "start_column", &T::start_column,
          R"(For shard_time: the column with the starts of the tasks. Then "column" has their ends.)")
      .template field<std::optional<std::string>>(
          "order_by", &T::order_by,
          R"(For shard_time: a column of dates or numbers that orders the tasks. Default, or "": as the rows stand.)")
      .template field<std::optional<std::vector<InputFile>>>("more_paths", &T::more_paths,
                                                             "For shard_time: further tables with the same columns.")
      .template field<std::optional<TableFormat>>("format", &T::format,
                                                  "How the table is written. Default: as the file shows.");
}

}  // namespace stakemine::config
