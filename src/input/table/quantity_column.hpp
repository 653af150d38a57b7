// SPDX-License-Identifier: Apache-2.0
/// Reads a column of stakes, speeds, latencies or other quantities from a table.
#pragma once

#include "input/table/column_options.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/row_filter.hpp"

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// Returns the values in base units. A last row that holds their total is left out. \param field the key of the config
/// that gets the values, such as "latency"; it tells which values are plausible, and "shard_time" is read by
/// read_task_times(). \throws UserError `file:line: …` for the first cell that is not legal according to `cell`.
[[nodiscard]] std::shared_ptr<const std::vector<double>> read_quantity_column(const ColumnOptions& options,
                                                                              const CellRule& cell,
                                                                              std::string_view field);

/// Works like read_quantity_column() on the rest of an open table. \param is_left_out is asked once about each row that
/// RowFilter takes.
[[nodiscard]] std::vector<double> read_quantity_rows(TableReader& table, std::size_t column,
                                                     const ColumnOptions& options, const CellRule& cell,
                                                     std::string_view field, const std::function<bool()>& is_left_out);

}  // namespace stakemine::config
