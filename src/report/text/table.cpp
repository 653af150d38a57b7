// SPDX-License-Identifier: Apache-2.0
#include "report/text/table.hpp"

#include "core/printable.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <set>
#include <sstream>
#include <string_view>

namespace stakemine::report {
namespace {

constexpr std::size_t kColumnGap = 2, kAfterLabel = 15, kShortText = 20;

std::string padded_label(const std::string& label) {
  return ("  " + label).append(kAfterLabel - 2 - label.size(), ' ');
}

// Whether the text begins with a unit, and the text before it ends with a number.
bool is_number_with_unit(std::string_view before, std::string_view after) {
  constexpr auto kUnits = std::to_array<std::string_view>({"%", "ns", "µs", "us", "ms", "s", "min", "h", "d", "B", "kB",
                                                           "MB", "GB", "TB", "PB", "EB", "bytes", "points", "tokens"});
  const std::string_view word = after.substr(0, after.find_first_of(" ,.;:)]`'\""));
  const bool is_unit = std::ranges::count(kUnits, word) > 0 || word.ends_with("/s") || word.ends_with("flop");
  return !before.empty() && before.back() >= '0' && before.back() <= '9' && is_unit;
}

// Whether the space is within a duration such as "6 min 27 s".
bool is_within_duration(std::string_view before, std::string_view after) {
  const std::size_t number = after.find(' ');
  if (number == std::string_view::npos) return false;
  return (before.ends_with(" min") || before.ends_with(" h") || before.ends_with(" d")) &&
         is_number_with_unit(after.substr(0, number), after.substr(number + 1));
}

// Whether the text ends with an option, or within the quotes of an option's value.
bool awaits_value_of_option(std::string_view before, std::string_view after) {
  const std::size_t option = before.find("--");
  if (option > 1) return false;  // A bracket may come first.
  const std::size_t space = before.find(' ');
  if (space == std::string_view::npos)
    return !after.starts_with('-') && before.find_first_of(",.;:)`", option) == std::string_view::npos;
  const char quote = before[space + 1 < before.size() ? space + 1 : space];
  return (quote == '\'' || quote == '"') && std::ranges::count(before, quote) % 2 == 1 &&
         after.find(quote) != std::string_view::npos;
}

// The first space at which a line may end. An option stays with its value, so that it can be copied, a number with its
// unit and its margin, and a short name in backticks whole.
std::size_t first_break(std::string_view text) {
  constexpr std::size_t kLongestName = 50;
  std::size_t end = text.find(' ');
  for (; end != std::string_view::npos; end = text.find(' ', end + 1)) {
    const std::string_view before = text.substr(0, end), after = text.substr(end + 1);
    const bool is_in_name =
        before.find('`') <= 1 && std::ranges::count(before, '`') == 1 && text.find('`', end) <= kLongestName;
    const bool is_joined = before.ends_with("--set") || awaits_value_of_option(before, after) ||
                           before.ends_with(" ±") || before.ends_with("(±") || after.starts_with("± ") ||
                           is_number_with_unit(before, after) || is_within_duration(before, after);
    if (!is_in_name && !is_joined) break;
  }
  return end;
}

// The number of leading columns that tell the rows apart; 1 if they cannot be told apart.
std::size_t naming_columns(const TextRows& rows) {
  std::vector<std::string> names(rows.size());
  for (std::size_t column = 0; !rows.empty() && column < rows.front().size(); ++column) {
    for (std::size_t row = 0; row < rows.size(); ++row) names[row] += rows[row][column] + '\n';
    if (std::set(names.begin(), names.end()).size() == names.size()) return column + 1;
  }
  return 1;
}

struct TextColumn {
  std::vector<std::string> cells;  // The first two are the lines of the head.
  bool is_number = false;
  std::size_t limit = SIZE_MAX;  // A wider cell is wrapped.

  [[nodiscard]] std::vector<std::string> lines_of(std::size_t row) const {
    if (row < 2 || width_of_text(cells[row]) <= limit) return {cells[row]};
    std::vector<std::string> lines;
    std::istringstream wrapped{wrapped_lines("", cells[row], kColumnGap, limit)};
    for (std::string line; std::getline(wrapped, line);) lines.push_back(line);
    return lines;
  }

  [[nodiscard]] std::size_t width() const {
    std::size_t most = 0;
    for (std::size_t row = 0; row < cells.size(); ++row)
      for (const std::string& line : lines_of(row)) most = std::max(most, width_of_text(line));
    return most;
  }

  // Breaks the head at the space that makes the column narrowest.
  void fold_head() {
    const std::string head = cells[1];
    for (std::size_t space = head.find(' '); space != std::string::npos; space = head.find(' ', space + 1)) {
      if (is_number_with_unit(head.substr(0, space), head.substr(space + 1))) continue;
      TextColumn folded = *this;
      folded.cells[0] = head.substr(0, space);
      folded.cells[1] = head.substr(space + 1);
      if (folded.width() < width()) *this = std::move(folded);
    }
  }
};

// A text in the last column needs only the room of a short one, because a longer one moves below its row.
std::size_t width_of_columns(const std::vector<TextColumn>& columns) {
  std::size_t width = 0;
  for (const TextColumn& column : columns) {
    const bool can_move = &column == &columns.back() && !column.is_number;
    width += kColumnGap + (can_move ? std::min(kShortText, column.width()) : column.width());
  }
  return width;
}

// Wraps the texts as little as possible. If the table is too wide in any case, they only leave room for other columns.
void wrap_texts(std::vector<TextColumn>& columns, std::size_t width) {
  constexpr std::size_t kNarrowest = 18;
  const auto fits_with = [&](std::size_t limit) {
    for (TextColumn& column : columns)
      if (!column.is_number && &column != &columns.back()) column.limit = limit;
    return width_of_columns(columns) <= width;
  };
  const std::size_t least = fits_with(kNarrowest) ? kNarrowest : width / 2;
  for (std::size_t limit = least == kNarrowest ? width : least; !fits_with(limit) && limit > least;) --limit;
}

std::vector<TextColumn> fitted_columns(const TextTable& table, std::size_t width) {
  const auto& [heads, rows, words, leading_words] = table;
  std::vector<TextColumn> columns;
  for (std::size_t index = 0; index < rows.front().size(); ++index) {
    const bool is_number = heads.empty() ? index >= leading_words : std::ranges::count(words, heads[index]) == 0;
    columns.push_back({{"", heads.empty() ? "" : printable(heads[index])}, is_number});
    for (const std::vector<std::string>& row : rows) columns.back().cells.push_back(printable(row[index]));
  }
  if (width_of_columns(columns) > width) std::ranges::for_each(columns, &TextColumn::fold_head);
  if (width_of_columns(columns) > width) wrap_texts(columns, width);
  return columns;
}

// A last cell of words that does not fit into the width goes below its row.
std::string lines_of_row(const std::vector<TextColumn>& columns, const std::vector<std::size_t>& widths,
                         std::size_t row, std::size_t width) {
  constexpr std::size_t kBelowRow = 6;
  std::vector<std::string> lines;
  std::string below;
  for (std::size_t index = 0, left = kColumnGap; index < columns.size(); left += widths[index++] + kColumnGap) {
    const TextColumn& column = columns[index];
    const std::vector<std::string> cell_lines = column.lines_of(row);
    if (index + 1 == columns.size() && !column.is_number && left + width_of_text(cell_lines.front()) > width) {
      if (!cell_lines.front().empty())
        below = wrapped_lines(std::string(kBelowRow, ' '), column.cells[row], kBelowRow, width);
      continue;
    }
    lines.resize(std::max(lines.size(), cell_lines.size()));
    for (std::size_t line = 0; line < cell_lines.size(); ++line) {
      const std::size_t begin = left + (column.is_number ? widths[index] - width_of_text(cell_lines[line]) : 0);
      if (!cell_lines[line].empty())
        lines[line].append(begin - width_of_text(lines[line]), ' ').append(cell_lines[line]);
    }
  }
  std::string text;
  for (const std::string& line : lines) text += line.empty() ? "" : line + '\n';
  return text + below;
}

std::string lines_of_columns(const std::vector<TextColumn>& columns, std::size_t width) {
  std::vector<std::size_t> widths(columns.size());
  std::ranges::transform(columns, widths.begin(), &TextColumn::width);
  std::string text;
  for (std::size_t row = 0; row < columns.front().cells.size(); ++row)
    text += lines_of_row(columns, widths, row, width);
  return text;
}

}  // namespace

std::string wrapped_lines(const std::string& start, const std::string& text, std::size_t indent, std::size_t width) {
  // Arguments continue on the next line as in a shell, so that they can be pasted.
  const bool is_command = text.starts_with("--set ");
  const std::string safe = printable(text), line_end = is_command ? " \\\n" : "\n";
  std::string lines, line = start;
  for (std::string_view rest = safe; !rest.empty();) {
    const std::string word{rest.substr(0, is_command ? rest.find(" --set ") : first_break(rest))};
    const bool is_first = rest.size() == safe.size();
    if (!is_first && width_of_text(line + word) + line_end.size() > width) {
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
  return wrapped_lines(padded_label(label), text, kAfterLabel);
}

std::string path_line(const std::string& label, const std::string& path) {
  return padded_label(label) + printable(path) + '\n';
}

bool fits_in_one_piece(const TextTable& table, std::size_t width) {
  return width_of_columns(fitted_columns(table, width)) <= width;
}

std::string aligned_table(const TextTable& table, std::size_t width) {
  if (table.rows.empty()) return {};
  const std::vector<TextColumn> columns = fitted_columns(table, width);
  // Each part of a split table repeats the columns that name the rows, as far as they leave room for others.
  std::vector<TextColumn> names = columns, shown;
  names.resize(naming_columns(table.rows));
  while (names.size() > 1 && 3 * width_of_columns(names) > 2 * width) names.pop_back();
  std::string text;
  for (const TextColumn& column : columns) {
    shown.push_back(column);
    if (table.heads.empty() || shown.size() <= names.size() + 1 || width_of_columns(shown) <= width) continue;
    shown.pop_back();
    // Remarks in the last column stand below their rows, rather than in a table of their own.
    if (&column == &columns.back() && !column.is_number && text.empty() && column.width() > kShortText)
      return lines_of_columns(columns, width);
    text += lines_of_columns(shown, width) + '\n';
    shown = names;
    shown.push_back(column);
  }
  return text + lines_of_columns(shown, width);
}

}  // namespace stakemine::report
