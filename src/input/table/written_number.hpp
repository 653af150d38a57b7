// SPDX-License-Identifier: Apache-2.0
/// Reads numbers as people and spreadsheets write them: "+1.5", "1,712.7", "1.712,7", "1 712", "$12", "45 %",
/// "100 Mbps".
#pragma once

#include "input/table/table_reader.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace stakemine::config {

/// Holds the two readings of a text. Both are finite; both are absent if the text is no number.
struct WrittenNumber {
  std::optional<double> with_point;  ///< if a point is the decimal mark
  std::optional<double> with_comma;  ///< if a comma is
  std::string unit;                  ///< the currency before the digits, or the text after them
  /// The unit is "%", begins with a sign outside ASCII, or follows a space. The ends of "4a" and "1st" do not.
  bool is_unit_apart = false;

  [[nodiscard]] bool exists() const { return with_point || with_comma; }
  /// Returns whether the two readings differ, as they do for "1,234" and "1.234".
  [[nodiscard]] bool is_ambiguous() const { return with_point && with_comma && *with_point != *with_comma; }
};

/// \param text trimmed UTF-8.
[[nodiscard]] WrittenNumber read_written_number(std::string_view text);

/// Returns the number in the text of a workbook's cell whose type is not `text`, or nothing for a date and the like.
[[nodiscard]] std::optional<NumberWithUnit> stored_number(std::string_view text);

}  // namespace stakemine::config
