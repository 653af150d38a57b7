// SPDX-License-Identifier: Apache-2.0
/// Names a column of quantities in a table, and says how to read its cells.
#pragma once

#include "stakemine/input/input_file.hpp"
#include "stakemine/input/range.hpp"
#include "stakemine/input/table_format.hpp"
#include "stakemine/input/value.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::config {

/// The values that the cells of a column may have.
struct CellRule {
  Dimension dimension = Dimension::none;
  Range range = {};
};

struct ColumnOptions {
  InputFile path;
  std::string column;
  std::shared_ptr<const std::vector<double>> values;  ///< the column's values; not written to the config
  std::optional<TableFormat> format{};
  std::optional<std::string> unit{};  ///< of cells that have none; absent: that in the column's name, or the base unit
  std::optional<double> divide_by{};
  std::optional<bool> round_trip{};  ///< true: the cells are times there and back, and are halved
  std::optional<Value> where{};      ///< an object with the text, or the texts, that a row must have in a column
  std::optional<Value> missing{};    ///< "median", or the value for a row without one; absent: it is refused
  // These three are only for the times of tasks.
  std::optional<std::string> start_column{};  ///< if given, `column` has the ends of the tasks
  std::optional<std::string> order_by{};      ///< a column of dates or numbers; absent or empty: as the rows stand
  std::optional<std::vector<InputFile>> more_paths{};
  std::optional<std::string> distinct{};  ///< a column; of the rows with the same text in it, the first is taken
  std::optional<std::string> sum_by{};    ///< a column; the stakes of the rows with the same text in it are added up
  std::optional<std::string> count_column{};      ///< says for how many nodes each row stands
  static const ObjectDescription& description();  ///< defined in the module `config`
};

}  // namespace stakemine::config
