// SPDX-License-Identifier: Apache-2.0
/// The keys of the distributions that read a column of a table.
#pragma once

#include "stakemine/config/description.hpp"

#include "input/table/column_options.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/row_filter.hpp"

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::config {

/// Describes the fields of ColumnOptions as T's own.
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
      .template field<std::optional<std::string>>("sum_by", &T::sum_by, kSumByText)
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
