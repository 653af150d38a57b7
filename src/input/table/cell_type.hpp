// SPDX-License-Identifier: Apache-2.0
/// The types that the cells of a workbook have. Every field of a CSV file is a text.
#pragma once

#include <cstdint>

namespace stakemine::config {

enum class CellType : std::uint8_t {
  text,    ///< also an empty cell
  number,  ///< its text is the shortest form with a decimal point, and ends with "%" if the cell shows a percentage
  truth,   ///< TRUE or FALSE
  date,    ///< 2024-03-31 or 2024-03-31 14:05:00
  time,    ///< 14:05:00, or a number with a unit if the cell shows only hours, minutes or seconds: "0.02 s"
  error,   ///< such as #DIV/0!
  formula_without_value,  ///< its text is empty
};

}  // namespace stakemine::config
