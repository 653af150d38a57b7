// SPDX-License-Identifier: Apache-2.0
/// Reads a whole number of a stored table.
#pragma once

#include "input/table/csv.hpp"

#include <charconv>
#include <cstddef>
#include <string_view>

namespace stakemine::report {

/// \throws UserError if the cell is no number of this type.
template <class Count>
[[nodiscard]] Count count_in_cell(const config::CsvReader& reader, std::size_t column) {
  const std::string_view text = reader.row()[column];
  Count count = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
  if (error != std::errc{} || end != text.data() + text.size()) throw reader.error(column, "expected a whole number");
  return count;
}

}  // namespace stakemine::report
