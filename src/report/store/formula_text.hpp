// SPDX-License-Identifier: Apache-2.0
/// Texts that a spreadsheet would take for a formula, which may even run programs, get an apostrophe in front when they
/// are written to a CSV file.
#pragma once

#include <algorithm>
#include <string_view>

namespace stakemine::report {

/// Whether a spreadsheet computes this text. Apostrophes in front are ignored, so that text_of_cell() is exact.
[[nodiscard]] inline bool is_formula(std::string_view text) {
  constexpr std::string_view kBegins = "=@\t\r", kSigns = "+-", kOfNumbers = "0123456789.", kOperators = "+-*^&(|!=";
  if (text.empty() || text[0] >= 'A') return false;  // Most texts begin with a letter.
  text.remove_prefix(std::min(text.find_first_not_of('\''), text.size()));
  if (text.size() < 2) return false;
  if (kBegins.find(text[0]) != std::string_view::npos) return true;
  if (kSigns.find(text[0]) == std::string_view::npos) return false;
  return kOfNumbers.find(text[1]) == std::string_view::npos ||  // "-5 ms" is no formula
         text.find_first_of(kOperators, 1) != std::string_view::npos;
}

/// The text that was written to a cell.
[[nodiscard]] inline std::string_view text_of_cell(std::string_view cell) {
  return cell.starts_with('\'') && is_formula(cell) ? cell.substr(1) : cell;
}

}  // namespace stakemine::report
