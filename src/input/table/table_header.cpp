// SPDX-License-Identifier: Apache-2.0
#include "input/table/table_header.hpp"

#include "core/input_notes.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/written_number.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

// Returns whether the cell is a number, a date or a time.
bool is_value(const std::string& cell) {
  if (cell.find_first_of("0123456789") == std::string::npos) return false;
  if (cell.front() != 'T' && cell.front() != 'Z' && cell.find_first_not_of("0123456789-+./:TZ ") == std::string::npos)
    return true;
  const WrittenNumber number = read_written_number(cell);
  return number.exists() && (number.unit.empty() || number.is_unit_apart);
}

bool is_word(const std::string& cell) {
  return !cell.empty() && !is_value(cell) && !is_usual_missing_text(cell);
}

// Returns whether most texts of a column below a record are values.
bool has_values_below(std::span<const HeadRecord> records, std::size_t above, std::size_t column) {
  constexpr std::size_t kLookedAt = 16;
  std::size_t values = 0, words = 0;
  for (std::size_t row = above + 1; row < std::min(records.size(), above + 1 + kLookedAt); ++row) {
    if (column >= records[row].cells.size()) continue;
    values += is_value(records[row].cells[column]) ? 1 : 0;
    words += is_word(records[row].cells[column]) ? 1 : 0;
  }
  return values > words;
}

// Returns whether the cell's text appears again below it. A repeated header does not count.
bool is_repeated_below(std::span<const HeadRecord> records, std::size_t row, std::size_t column) {
  const std::vector<std::string>& cells = records[row].cells;
  return std::ranges::any_of(records.subspan(row + 1), [&](const HeadRecord& other) {
    return column < other.cells.size() && other.cells[column] == cells[column] && other.cells != cells;
  });
}

bool has_word_above_values(std::span<const HeadRecord> records, std::size_t row) {
  const std::vector<std::string>& cells = records[row].cells;
  for (std::size_t column = 0; column < cells.size(); ++column)
    if (is_word(cells[column]) && has_values_below(records, row, column)) return true;
  return false;
}

// Years, the numbers 0, 1, 2 that pandas writes, and a long scale such as wavelengths are names of columns.
bool are_numbers_names(const std::vector<double>& numbers) {
  constexpr std::size_t kLongScale = 8;
  const auto is_year = [](double number) { return number >= 1800 && number <= 2200 && number == std::floor(number); };
  const bool ascends = std::ranges::adjacent_find(numbers, std::greater_equal<>{}) == numbers.end();
  const bool descends = std::ranges::adjacent_find(numbers, std::less_equal<>{}) == numbers.end();
  if (numbers.empty() || (!ascends && !descends)) return false;
  const bool counts = numbers.size() > 2 && (numbers.front() == 0 || numbers.front() == 1) &&
                      numbers.back() - numbers.front() == static_cast<double>(numbers.size() - 1);
  return counts || numbers.size() >= kLongScale || std::ranges::all_of(numbers, is_year);
}

// "30ms" or an address may name a column, but not one that has more of its kind.
bool continues_below(std::span<const HeadRecord> records, std::size_t row) {
  if (row + 1 >= records.size()) return false;
  const std::vector<std::string>&cells = records[row].cells, &next = records[row + 1].cells;
  bool continues = false;
  for (std::size_t column = 0; column < std::min(cells.size(), next.size()); ++column)
    for (const auto is_of_kind : {is_measurement, is_address, is_coin}) {
      if (!is_of_kind(next[column]) || !is_word(cells[column])) continue;
      if (!is_of_kind(cells[column])) return false;
      continues = true;
    }
  return continues;
}

// Returns whether the record is like the rows below it, and so no header.
bool looks_like_row(std::span<const HeadRecord> records, std::size_t row) {
  const std::vector<std::string>& cells = records[row].cells;
  if (has_word_above_values(records, row)) return false;
  if (continues_below(records, row)) return true;
  std::vector<double> numbers;
  std::size_t values = 0, words = 0, repeated = 0;
  for (std::size_t column = 0; column < cells.size(); ++column) {
    if (double number = 0; is_value(cells[column])) {
      ++values;
      if (parse_number(cells[column], number)) numbers.push_back(number);
    } else if (!cells[column].empty()) {
      ++words;
      repeated += is_repeated_below(records, row, column) ? 1 : 0;
    }
  }
  if (words > 0 && 2 * repeated > words) return true;
  return values > 0 && (numbers.size() < values || !are_numbers_names(numbers));
}

// Returns the first record that is neither a title nor a row of names for groups of columns.
std::size_t first_full_record(const TableSample& probe) {
  const std::vector<HeadRecord>& records = probe.records;
  std::size_t most_filled = 0, reach = 0;
  for (const HeadRecord& record : records) {
    if (record.cells.size() != probe.width) continue;
    most_filled = std::max(most_filled, record.filled);
    reach = std::max(reach, record.reach);
  }
  // R and pandas give the column of row names no name.
  const auto filled = [](const HeadRecord& record) { return record.filled + (record.cells.front().empty() ? 1 : 0); };
  const auto is_full = [&](const HeadRecord& record) {
    const bool fits =
        record.cells.size() == probe.width || (record.cells.size() >= reach && !begins_comment(record.cells.front()));
    return fits && 2 * filled(record) > most_filled;
  };
  const auto first = static_cast<std::size_t>(std::ranges::find_if(records, is_full) - records.begin());
  if (first >= records.size()) return 0;
  if (first + 1 < records.size() && records[first].filled < records[first + 1].filled &&
      records[first + 1].filled == most_filled && has_word_above_values(records, first + 1) &&
      !looks_like_row(records, first + 1))
    return first + 1;
  // A header with too few names is still the header.
  if (first > 0 && records[first - 1].filled > 1 && 2 * records[first - 1].filled > most_filled &&
      !begins_comment(records[first - 1].cells.front()) && looks_like_row(records, first))
    return first - 1;
  return first;
}

bool is_comment(const HeadRecord& record) {
  return begins_comment(record.cells.front());
}

// Comments may be as wide as the table, as cBioPortal writes them. They are no header if a record of names follows.
std::size_t header_after_comments(const TableSample& probe, std::size_t first) {
  const std::vector<HeadRecord>& records = probe.records;
  std::size_t next = first;
  while (next < records.size() && is_comment(records[next])) ++next;
  if (next == first || next + 1 >= records.size()) return first;
  const HeadRecord& names = records[next];
  const bool is_header = names.cells.size() == probe.width && names.filled >= records[first].filled &&
                         (next > first + 1 || has_word_above_values(records, next)) &&
                         std::ranges::none_of(names.cells, is_value) && !looks_like_row(records, next);
  return is_header ? next : first;
}

// A table without a header begins after the comments that have another number of fields.
std::size_t first_row_after_comments(const TableSample& probe) {
  const auto row = std::ranges::find_if(probe.records, [&](const HeadRecord& record) {
    return !is_comment(record) || record.cells.size() == probe.width;
  });
  return row == probe.records.end() ? 0 : static_cast<std::size_t>(row - probe.records.begin());
}

// Returns the number of records from `row` on that are comments about the columns, such as "#types,numeric,numeric".
std::size_t comments_from(std::span<const HeadRecord> records, std::size_t row) {
  const std::span<const HeadRecord> below = records.subspan(row);
  const auto rows = std::ranges::find_if_not(below, is_comment);
  if (rows == below.begin() || rows == below.end() || std::any_of(rows, below.end(), is_comment)) return 0;
  const bool has_values = std::ranges::any_of(below.front().cells, is_value);
  return !has_values && has_word_above_values(records, row) ? static_cast<std::size_t>(rows - below.begin()) : 0;
}

// Markdown and the clients of databases draw a line such as "|---|:-:|" below the header.
bool is_drawn_line(const HeadRecord& record) {
  return std::ranges::all_of(record.cells, [](const std::string& cell) {
    return cell.empty() || (cell.size() > 1 && cell.find_first_not_of("-=:+") == std::string::npos &&
                            cell.find_first_of("-=") != std::string::npos);
  });
}

// Recognises a row of units, such as ",kg,cm,-". It has no value above the columns of values, and nothing above the
// others. A name that is merged with the header's counts as nothing.
bool is_row_of_units(std::span<const HeadRecord> records, std::size_t row, const std::vector<std::string>& names) {
  constexpr std::size_t kMinRowsBelow = 2;
  if (row + kMinRowsBelow >= records.size()) return false;
  std::vector<std::string> cells = records[row].cells;
  for (std::size_t column = 0; column < std::min(cells.size(), names.size()); ++column)
    if (cells[column] == names[column]) cells[column].clear();
  const auto is_unit = [](const std::string& cell) { return cell == "-" || is_word(cell); };
  if (cells.size() < 2 || std::ranges::any_of(cells, is_value) || std::ranges::none_of(cells, is_unit)) return false;
  for (std::size_t column = 0; column < cells.size(); ++column)
    if (!cells[column].empty() && (!has_values_below(records, row, column) || is_repeated_below(records, row, column)))
      return false;
  return true;
}

// A cross table names groups of columns in one row, and the columns of each group in the next. Names then repeat.
bool are_two_headers(std::span<const HeadRecord> records, std::size_t upper) {
  if (upper + 2 >= records.size() || is_comment(records[upper]) || records[upper].reach < 2) return false;
  const std::vector<std::string>& names = records[upper + 1].cells;
  if (names == records[upper].cells || looks_like_row(records, upper + 1)) return false;
  std::set<std::string_view> seen;
  for (std::size_t column = 0; column < names.size(); ++column)
    if (is_word(names[column]) && has_values_below(records, upper + 1, column) && !seen.insert(names[column]).second)
      return std::ranges::none_of(names, is_value);
  return false;
}

void warn_of_two_headers(const std::string& path, const TableSample& probe, std::size_t upper) {
  if (!are_two_headers(probe.records, upper)) return;
  warn_of_input(
      path, fmt::format("lines {} and {} look like two rows of headers, but only line {} names the columns; "
                        "join them into one row",
                        probe.records[upper].line, probe.records[upper + 1].line, probe.records[probe.header].line));
}

bool has_only_digits(const std::string& cell) {
  return cell.find_first_not_of("0123456789") == std::string::npos;
}

// Returns the first of two neighbouring columns that may be the two halves of numbers such as 70,5.
std::optional<std::size_t> halves_of_numbers(std::span<const HeadRecord> rows) {
  const auto has_point = [](const std::string& cell) {
    double number = 0;
    return cell.find('.') != std::string::npos && parse_number(cell, number);
  };
  if (std::ranges::any_of(rows, [&](const HeadRecord& row) { return std::ranges::any_of(row.cells, has_point); }))
    return std::nullopt;
  for (std::size_t column = rows.front().cells.size() - 1; column-- > 0;) {
    const auto are_halves = [&](const HeadRecord& row) {
      const std::string &whole = row.cells[column], &fraction = row.cells[column + 1];
      return is_value(whole) && !fraction.empty() && has_only_digits(fraction);
    };
    if (std::ranges::all_of(rows, are_halves)) return column;
  }
  return std::nullopt;
}

bool first_column_ascends(std::span<const HeadRecord> rows) {
  double before = -1;
  for (const HeadRecord& row : rows) {
    double number = 0;
    if (!has_only_digits(row.cells.front()) || !parse_number(row.cells.front(), number) || number <= before)
      return false;
    before = number;
  }
  return true;
}

// R's write.table gives the row names no field in the header. Between commas, a decimal comma could look the same.
bool has_row_names(const std::string& path, const TableSample& probe) {
  const std::vector<std::string>& names = probe.records[probe.header].cells;
  const std::span<const HeadRecord> rows = std::span{probe.records}.subspan(probe.header + 1);
  if (names.size() + 1 != probe.width ||
      std::ranges::any_of(rows, [&](const HeadRecord& row) { return row.cells.size() != probe.width; }) ||
      std::ranges::none_of(rows, [&](const HeadRecord& row) { return row.reach == probe.width; }))
    return false;
  if (probe.separator != TableSeparator::comma) return true;
  std::set<std::string_view> seen;
  for (const HeadRecord& row : rows)
    if (row.cells.front().empty() || !seen.insert(row.cells.front()).second) return false;
  const std::optional<std::size_t> halves = halves_of_numbers(rows);
  if (!halves) return rows.size() > 1;
  if (rows.size() < 2 || !first_column_ascends(rows) || name_key(names.front()) == "id") return false;
  warn_of_input(path, fmt::format(R"(every row has one field more than the header; if numbers such as those of "{}" )"
                                  "have a decimal comma, the columns are read wrongly; put such numbers in quotes",
                                  shown_text(names[*halves])));
  return true;
}

}  // namespace

void find_header(const TextRequest& request, TableSample& probe) {
  if (probe.records.empty()) return;
  const bool is_given = request.format.header_line.has_value();
  probe.header = is_given ? 0 : header_after_comments(probe, first_full_record(probe));
  if (request.format.header_line == 0U) probe.header = first_row_after_comments(probe);
  const std::string wanted = name_key(request.column);
  const auto has_wanted = [&](const HeadRecord& record) {
    return !wanted.empty() &&
           std::ranges::any_of(record.cells, [&](const std::string& cell) { return name_key(cell) == wanted; });
  };
  probe.has_wanted = has_wanted(probe.records[probe.header]);
  for (std::size_t row = 0; !is_given && !probe.has_wanted && row < std::min(probe.records.size(), probe.header + 3);
       ++row) {
    probe.has_wanted = has_wanted(probe.records[row]);
    if (probe.has_wanted) probe.header = row;
  }
}

std::size_t take_header(const std::string& path, const TableRequest& request, const TableSample& probe,
                        TableLayout& layout) {
  const std::optional<std::uint64_t> given = request.text.format.header_line;
  const HeadRecord& first = probe.records[probe.header];
  const bool is_like_row = !given && looks_like_row(probe.records, probe.header);
  layout.header_line = first.line;
  if (probe.header > 0)
    note_input(path, fmt::format(R"(the table begins on line {}, and the lines above it are skipped; "header_line" in )"
                                 R"("format" names another line)",
                                 first.line));
  if (given == 0U || (is_like_row && !probe.has_wanted)) {
    for (std::size_t column = 1; column <= first.cells.size(); ++column)
      layout.names.push_back(fmt::format("column_{}", column));
    if (!given)
      warn_of_input(
          path, fmt::format(R"(line {} looks like a row, not like a header, so the {}{}; if it is the header, )"
                            R"(set "header_line" in "format")",
                            first.line, first.cells.size() == 1 ? "column is named " : "columns are named column_1 to ",
                            layout.names.back()));
    layout.records_above = first.index;
    return probe.header;
  }
  if (is_like_row)
    warn_of_input(path, fmt::format(R"(line {} is taken for the header, but looks like a row; if it is one, set )"
                                    R"("header_line" in "format" to 0)",
                                    first.line));
  layout.names = first.cells;
  if (has_row_names(path, probe)) {
    layout.names.insert(layout.names.begin(), "");
    note_input(path, "the header has one name too few, so the first column is taken for the names of the rows");
  }
  std::size_t last = probe.header;
  if (last + 1 < probe.records.size() && is_drawn_line(probe.records[last + 1]))
    note_input(path, fmt::format("line {} only underlines the header, and is skipped", probe.records[++last].line));
  if (const std::size_t comments = comments_from(probe.records, last + 1); comments > 0) {
    last += comments;
    note_input(path,
               fmt::format("the comments below the header, up to line {}, are skipped", probe.records[last].line));
  }
  if (is_row_of_units(probe.records, last + 1, layout.names))
    warn_of_input(path, fmt::format("line {} is skipped, because it looks like a row of units and has no number",
                                    probe.records[++last].line));
  if (probe.header > 0) warn_of_two_headers(path, probe, probe.header - 1);
  if (last == probe.header) warn_of_two_headers(path, probe, probe.header);
  layout.records_above = probe.records[last].index + 1;
  return last + 1;
}

void index_names(const std::string& path, const std::string& wanted, TableLayout& layout) {
  constexpr std::size_t kMaxNotes = 5;
  const std::set<std::string> written(layout.names.begin(), layout.names.end());
  std::map<std::string, std::size_t> last_numbers;  // of the names that several columns have
  bool has_unnamed = false;
  for (std::size_t column = 0; column < layout.names.size(); ++column) {
    std::string& name = layout.names[column];
    layout.is_empty.push_back(name.empty() &&
                              std::ranges::all_of(layout.sample, [&](const auto& row) { return row[column].empty(); }));
    if (name.empty() && std::exchange(has_unnamed, true)) name = fmt::format("column_{}", column + 1);
    if (layout.by_name.contains(name)) {
      const std::string shared = name;
      const auto [last, is_first] = last_numbers.emplace(shared, 1);
      while (written.contains(name) || layout.by_name.contains(name))
        name = fmt::format("{}_{}", shared, ++last->second);
      const std::string what = fmt::format(R"(several columns are named "{}", so the second is called "{}", and so on)",
                                           shown_text(shared), shown_text(name));
      if (is_first && name_key(shared) == name_key(wanted)) {
        warn_of_input(path, what + "; check that the first is the one that you mean");
      } else if (is_first && last_numbers.size() <= kMaxNotes) {
        note_input(path, what);
      }
    }
    layout.by_name.emplace(name, column);
    layout.by_key.emplace(name_key(name), column);
  }
}

}  // namespace stakemine::config
