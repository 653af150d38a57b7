// SPDX-License-Identifier: Apache-2.0
/// Turns what a workbook stores in a cell into what its user sees (ECMA-376 part 1, 18.8.30, 18.8.31 and 22.9.2.19).
#pragma once

#include "input/table/cell_type.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace stakemine::config {

/// The format of a cell decides how its number is shown. Dates and all kinds of times are stored in days.
enum class NumberFormat : std::uint8_t { plain, percent, date, time, hours, minutes, seconds };

/// \param code such as `dd.mm.yyyy` or `0.0 "days"`.
[[nodiscard]] NumberFormat format_of_code(std::string_view code);
[[nodiscard]] NumberFormat built_in_format(std::size_t id);

struct TypedText {
  CellType type = CellType::text;
  std::string text;
};

/// Digits that are no finite number stay a text. \param day_of_1970 the number that the workbook stores for 1970-01-01.
[[nodiscard]] TypedText shown_number(std::string_view stored, NumberFormat format, double day_of_1970);

/// Replaces each `_xHHHH_` by its character.
[[nodiscard]] std::string without_escapes(std::string_view text);

}  // namespace stakemine::config
