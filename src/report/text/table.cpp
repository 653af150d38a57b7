// SPDX-License-Identifier: Apache-2.0
#include "report/text/table.hpp"

#include "core/printable.hpp"
#include "report/text/text_width.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <string_view>

namespace stakemine::report {
namespace {

constexpr std::size_t kTerminalWidth = 100, kColumnGap = 2;

// Whether the text begins with a unit, and the text before it ends with a number.
bool is_number_with_unit(std::string_view before, std::string_view after) {
  constexpr std::array<std::string_view, 20> kUnits{"%",  "ns",    "µs",     "ms",     "s",      "min",   "h",
                                                    "d",  "B",     "kB",     "MB",     "GB",     "TB",    "PB",
                                                    "EB", "bytes", "kbit/s", "Mbit/s", "Gbit/s", "points"};
  const std::string_view word = after.substr(0, after.find_first_of(" ,.;:)]`'"));
  return !before.empty() && before.back() >= '0' && before.back() <= '9' && std::ranges::count(kUnits, word) > 0;
}

// Whether the space is within a duration such as "6 min 27 s".
bool is_within_duration(std::string_view before, std::string_view after) {
  const std::size_t number = after.find(' ');
  if (number == std::string_view::npos) return false;
  return (before.ends_with(" min") || before.ends_with(" h") || before.ends_with(" d")) &&
         is_number_with_unit(after.substr(0, number), after.substr(number + 1));
}

// The first space at which a line may end. An option stays with its value, so that it can be copied, a number with its
// unit and its margin, and a short name in backticks whole.
std::size_t first_break(std::string_view text) {
  constexpr std::size_t kLongestName = 50;
  std::size_t end = text.find(' ');
  for (; end != std::string_view::npos; end = text.find(' ', end + 1)) {
    const std::string_view before = text.substr(0, end), after = text.substr(end + 1);
    const bool is_in_name = text.starts_with('`') && text.find('`', 1) > end && text.find('`', 1) <= kLongestName;
    const bool is_joined = before.ends_with("--set") || before.ends_with(" ±") || before.ends_with("(±") ||
                           after.starts_with("± ") || is_number_with_unit(before, after) ||
                           is_within_duration(before, after);
    if (!is_in_name && !is_joined) break;
  }
  return end;
}

struct TextColumn {
  std::vector<std::string> cells;  // The first two are the lines of the head.
  bool is_number = false;

  [[nodiscard]] std::size_t width() const { return width_of_text(std::ranges::max(cells, {}, width_of_text)); }

  // Breaks the head at the space that makes the column narrowest.
  void fold_head() {
    const std::string head = cells[1];
    for (std::size_t space = head.find(' '); space != std::string::npos; space = head.find(' ', space + 1)) {
      TextColumn folded = *this;
      folded.cells[0] = head.substr(0, space);
      folded.cells[1] = head.substr(space + 1);
      if (folded.width() < width()) *this = std::move(folded);
    }
  }
};

// A text in the last column needs only the room of a short one, because a longer one moves below its row.
std::size_t width_of_columns(const std::vector<TextColumn>& columns) {
  constexpr std::size_t kShortText = 20;
  std::size_t width = 0;
  for (const TextColumn& column : columns) {
    const bool can_move = &column == &columns.back() && !column.is_number;
    width += kColumnGap + (can_move ? std::min(kShortText, column.width()) : column.width());
  }
  return width;
}

std::string lines_of_columns(const std::vector<TextColumn>& columns) {
  constexpr std::size_t kBelowRow = 6;
  std::vector<std::string> lines(columns.front().cells.size()), below(lines.size());
  for (const TextColumn& column : columns) {
    const std::size_t width = column.width();
    const bool can_move = &column == &columns.back() && !column.is_number;
    for (std::size_t row = 0; row < lines.size(); ++row) {
      const std::string &cell = column.cells[row], gap(width - width_of_text(cell), ' ');
      lines[row].append(kColumnGap, ' ');
      if (can_move && !cell.empty() && width_of_text(lines[row] + cell) > kTerminalWidth) {
        below[row] = wrapped_lines(std::string(kBelowRow, ' '), cell, kBelowRow);
      } else {
        lines[row] += column.is_number ? gap + cell : cell + gap;
      }
    }
  }
  std::string text;
  for (std::size_t row = 0; row < lines.size(); ++row) {
    lines[row].erase(lines[row].find_last_not_of(' ') + 1);
    text += lines[row] + (lines[row].empty() ? "" : "\n") + below[row];
  }
  return text;
}

// The number of leading columns that tell the rows apart, as far as they leave room for others.
std::size_t naming_columns(const std::vector<TextColumn>& columns) {
  std::vector<std::string> names = columns.front().cells;
  std::size_t count = 1, width = columns.front().width();
  for (; count < columns.size() && std::set(names.begin() + 2, names.end()).size() + 2 < names.size(); ++count) {
    width += kColumnGap + columns[count].width();
    if (2 * width > kTerminalWidth) break;
    for (std::size_t row = 0; row < names.size(); ++row) names[row] += '\n' + columns[count].cells[row];
  }
  return count;
}

}  // namespace

std::string wrapped_lines(const std::string& start, const std::string& text, std::size_t indent) {
  // Arguments continue on the next line as in a shell, so that they can be pasted.
  const bool is_command = text.starts_with("--set ");
  const std::string safe = printable(text), line_end = is_command ? " \\\n" : "\n";
  std::string lines, line = start;
  for (std::string_view rest = safe; !rest.empty();) {
    const std::string word{rest.substr(0, is_command ? rest.find(" --set ") : first_break(rest))};
    const bool is_first = rest.size() == safe.size();
    if (!is_first && width_of_text(line + word) + line_end.size() > kTerminalWidth) {
      lines += line + line_end;
      line.assign(indent, ' ');
    } else if (!is_first) {
      line += ' ';
    }
    line += word;
    rest.remove_prefix(std::min(rest.size(), word.size() + 1));
  }
  return lines + line + '\n';
}

std::string labelled_lines(const std::string& label, const std::string& text) {
  constexpr std::size_t kIndent = 15;
  return wrapped_lines(("  " + label).append(kIndent - 2 - label.size(), ' '), text, kIndent);
}

bool is_number_column(const TextRows& rows, std::size_t column) {
  std::size_t numbers = 0, texts = 0;
  for (const std::vector<std::string>& row : rows) {
    const std::string& cell = row[column];
    const std::size_t sign = cell.find_first_of("+-") == 0 ? 1 : 0;
    if (!cell.empty()) ++(cell.find_first_of("0123456789") == sign || cell.ends_with('%') ? numbers : texts);
  }
  return numbers >= texts;
}

std::string aligned_table(const std::vector<std::string>& heads, const TextRows& rows) {
  if (rows.empty()) return {};
  std::vector<TextColumn> columns;
  for (std::size_t index = 0; index < rows.front().size(); ++index) {
    columns.push_back({{"", heads.empty() ? "" : printable(heads[index])}, is_number_column(rows, index)});
    for (const std::vector<std::string>& row : rows) columns.back().cells.push_back(printable(row[index]));
  }
  if (width_of_columns(columns) > kTerminalWidth) std::ranges::for_each(columns, &TextColumn::fold_head);
  std::string text;
  const std::size_t repeated = naming_columns(columns);
  std::vector<TextColumn> shown;
  for (const TextColumn& column : columns) {
    shown.push_back(column);
    if (heads.empty() || shown.size() <= repeated + 1 || width_of_columns(shown) <= kTerminalWidth) continue;
    shown.pop_back();
    text += lines_of_columns(shown) + '\n';
    shown.resize(repeated);
    shown.push_back(column);
  }
  return text + lines_of_columns(shown);
}

}  // namespace stakemine::report
