// SPDX-License-Identifier: Apache-2.0
/// Finds out from the beginning of a text how its table is laid out, and says what it assumed (input_notes.hpp).
#pragma once

#include "input/table/table_reader.hpp"

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <unordered_map>
#include <vector>

namespace stakemine::config {

/// Describes the format of the numbers in a column.
struct NumberStyle {
  enum class Basis {
    given,  ///< by the config; numbers with the other decimal mark are refused
    seen,   ///< in a number that has only one reading
    assumed,
  };
  bool has_decimal_comma = false;
  Basis basis = Basis::assumed;
  bool is_plain = true;  ///< a text that parse_number() accepts means that number, beyond doubt
  std::string unit{};    ///< such as "€", if the numbers of the sample agree on one
};

struct TableLayout {
  std::shared_ptr<const Sheet> sheet;  ///< null: the table is a text
  TableSeparator separator = TableSeparator::comma;
  std::size_t least_gap = 1;  ///< so many spaces separate two fields, if the separator is `spaces`
  std::uint64_t header_line = 1;
  std::size_t records_above = 0;  ///< all records before the first row, also empty lines
  std::vector<std::string> names;
  Value stated_columns;                          ///< as TableFormat::columns, or null
  std::vector<std::string> written_names;        ///< before TableFormat::columns has renamed some
  bool has_separators_at_ends = false;           ///< most rows have more fields than the header
  std::vector<std::vector<std::string>> sample;  ///< [rows, columns] the clean texts of the first rows
  std::vector<std::uint64_t> sample_lines;       ///< [rows]
  std::vector<NumberStyle> styles;
  bool has_decimal_comma = false;    ///< a column has one, and none has a decimal point
  std::optional<bool> has_comments;  ///< as TableFormat::comments
  std::vector<bool> is_empty;        ///< the column has no name, and no text in the sample
  std::unordered_map<std::string, std::size_t> by_name;
  std::unordered_multimap<std::string, std::size_t> by_key;  ///< by name_key()
};

/// \throws UserError if the text or the sheet has no table.
[[nodiscard]] TableLayout find_layout(const ByteSource& text, const TableRequest& request);
[[nodiscard]] TableLayout find_layout(const std::shared_ptr<const Sheet>& sheet, const TableRequest& request);

/// Messages give this remedy for formulas that have no saved values.
inline constexpr std::string_view kSaveFormulas = "open the workbook in a spreadsheet program, and save it";

/// Sets `styles` and `has_decimal_comma` from the other members.
void find_number_styles(const std::string& path, const TableRequest& request, TableLayout& layout);

/// Replaces each run of spaces and tabs between two fields by one tab. Fewer spaces than `least_gap` stay.
[[nodiscard]] std::string with_tabs_for_spaces(const ByteSource& text, const TextRequest& request,
                                               std::size_t least_gap);

/// Returns whether a line that begins with this text may be a comment. Among the rows, it is one if it has another
/// number of fields than the header.
[[nodiscard]] inline bool begins_comment(std::string_view text) {
  return (text.starts_with('#') && !is_spreadsheet_error(text)) || text.starts_with("```");
}

}  // namespace stakemine::config
