// SPDX-License-Identifier: Apache-2.0
#include "core/input_notes.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/sheet.hpp"
#include "input/table/table_layout.hpp"
#include "input/table/written_number.hpp"

namespace stakemine::config {
namespace {

// Collects the evidence of the sample about the numbers of one column.
struct NumberEvidence {
  std::size_t texts = 0, numbers = 0;
  std::size_t points = 0, commas = 0;  // numbers that have a reading with only this decimal mark
  bool has_doubtful_point = false;     // such as 1.234
  bool has_doubtful_comma = false;     // such as 1,234
  std::string unit;
  std::size_t with_unit = 0;
  bool has_two_units = false;

  void add(const std::string& text) {
    if (text.empty() || is_usual_missing_text(text)) return;
    // Most cells are plain, and read_written_number() would take longer to say the same.
    if (double value = 0; parse_number(text, value)) {
      const std::size_t point = text.find('.');
      if (point == std::string::npos || text.size() - point != 4) {
        ++numbers;
        points += point != std::string::npos ? 1 : 0;
        return;
      }
    }
    const WrittenNumber number = read_written_number(text);
    if (!number.exists()) {
      ++texts;
      return;
    }
    ++numbers;
    points += number.with_comma ? 0 : 1;
    commas += number.with_point ? 0 : 1;
    if (number.is_ambiguous()) (text.find('.') != std::string::npos ? has_doubtful_point : has_doubtful_comma) = true;
    // "30ms" has a unit, but "30s" may be a decade, and "3d" a code.
    if (number.is_unit_apart || is_coin(text) || (number.unit.size() > 1 && is_measurement(text)))
      add_unit(number.unit);
  }

  // A number that a workbook stores says nothing about the decimal mark of texts.
  void add_stored(const std::string& text) {
    const std::optional<NumberWithUnit> number = stored_number(text);
    if (!number) {
      add(text);
      return;
    }
    ++numbers;
    if (!number->unit.empty()) add_unit(number->unit);
  }

  void add_unit(const std::string& seen) {
    has_two_units = has_two_units || (with_unit++ > 0 && unit != seen);
    unit = seen;
  }

  // Only a currency may be absent from some numbers: "1.2 M" and "45 %" have another scale than the bare ones.
  [[nodiscard]] bool has_unit() const {
    const bool is_sign = unit == "$" || (!unit.empty() && static_cast<unsigned char>(unit.front()) >= 0x80);
    return with_unit > 0 && !has_two_units && (is_sign || with_unit == numbers);
  }
};

std::vector<NumberEvidence> evidence_of_columns(const TableLayout& layout) {
  std::vector<NumberEvidence> columns(layout.names.size());
  for (std::size_t row = 0; row < layout.sample.size(); ++row)
    for (std::size_t column = 0; column < columns.size(); ++column) {
      const std::string& text = layout.sample[row][column];
      if (layout.sheet != nullptr && layout.sheet->type_at(layout.sample_lines[row], column) != CellType::text) {
        columns[column].add_stored(text);
      } else {
        columns[column].add(text);
      }
    }
  return columns;
}

}  // namespace

void find_number_styles(const std::string& path, const TableRequest& request, TableLayout& layout) {
  const std::vector<NumberEvidence> columns = evidence_of_columns(layout);
  bool has_points = false, has_commas = false;
  for (const NumberEvidence& column : columns) {
    if (column.texts > column.numbers) continue;
    has_points = has_points || column.points > column.commas;
    has_commas = has_commas || column.commas > column.points;
  }
  const std::optional<bool> given = request.text.format.decimal_comma;
  const bool is_usual = layout.separator == request.usual_separator;
  const bool has_semicolons = layout.separator == TableSeparator::semicolon;
  // If commas separate the fields, a column with decimal commas says nothing about the other columns.
  const bool others_have_commas = layout.separator != TableSeparator::comma && !has_points &&
                                  (has_commas || (is_usual && request.usual_decimal_comma));
  for (const NumberEvidence& column : columns) {
    NumberStyle style{.unit = column.has_unit() ? column.unit : ""};
    if (given) {
      style.basis = NumberStyle::Basis::given;
      style.has_decimal_comma = *given;
    } else if (column.points + column.commas > 0) {
      style.basis = NumberStyle::Basis::seen;
      style.has_decimal_comma = column.commas > column.points;
    } else {
      style.has_decimal_comma = others_have_commas || (has_semicolons && !has_points && column.has_doubtful_comma);
    }
    const bool doubts_points = style.basis == NumberStyle::Basis::assumed && has_semicolons && !has_points;
    style.is_plain = !style.has_decimal_comma && !(doubts_points && column.has_doubtful_point);
    layout.styles.push_back(std::move(style));
  }
  layout.has_decimal_comma = given.value_or(has_commas && !has_points);
  if (!given && has_commas && !request.usual_decimal_comma)
    note_input(path, "numbers such as 1,5 are read with a decimal comma");
}

}  // namespace stakemine::config
