// SPDX-License-Identifier: Apache-2.0
#include "input/table/matrix_layout.hpp"

#include "stakemine/input/input_file.hpp"

#include "input/table/quantity_cells.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

bool lacks_header(const TableReader& table) {
  return table.header().front() == "column_1";
}

// Whether most of the first rows have a text in this column that is no number.
bool has_names_in(const TableReader& table, std::size_t column) {
  const auto is_name = [&](const std::vector<std::string>& row) {
    return !is_gap(row[column]) && !measured_number(row[column]);
  };
  return 2 * std::ranges::count_if(table.sample(), is_name) > std::ssize(table.sample());
}

// pandas numbers the rows from 0, and R from 1.
bool has_row_numbers_in(const TableReader& table, std::size_t column) {
  std::size_t next = !table.sample().empty() && table.sample()[0][column] == "1" ? 1 : 0;
  return std::ranges::all_of(table.sample(), [&](const auto& row) { return row[column] == std::to_string(next++); });
}

// Whether at least three of four rows begin with another one of the destinations.
bool has_sources_in_header(const TableReader& table, std::size_t column) {
  std::set<std::string> keys;
  for (std::size_t i = column + 1; i < table.header().size(); ++i)
    if (!table.is_empty_column(i)) keys.insert(name_key(table.header()[i]));
  std::size_t sources = 0;
  for (const auto& row : table.sample()) sources += keys.erase(name_key(row[column]));
  // pandas numbers the rows and the columns of any table.
  const bool may_be_rows = sources > 0 && table.parse(column, table.sample()[0][column]) && !keys.empty();
  return sources >= 2 && 4 * sources >= 3 * table.sample().size() && !may_be_rows;
}

// The way from a region to itself is not measured, or has the least latency or the highest bandwidth of its row.
bool has_distinct_diagonal(const TableReader& table, std::size_t first) {
  const auto& rows = table.sample();
  const std::size_t width = table.header().size();
  if (rows.size() < 2 || first + rows.size() > width) return false;
  for (std::size_t column = first; column < first + rows.size(); ++column)
    if (has_names_in(table, column)) return false;
  std::size_t empty = 0, least = 0, largest = 0;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const double diagonal = measured_number(rows[i][first + i]).value_or(0);
    bool has_smaller = false, has_larger = false;
    for (std::size_t column = first; column < width && diagonal > 0; ++column) {
      const double other = measured_number(rows[i][column]).value_or(0);
      has_smaller = has_smaller || (other > 0 && other < diagonal);
      has_larger = has_larger || other > diagonal;
    }
    empty += diagonal <= 0 ? 1 : 0;
    least += has_smaller ? 0 : 1;
    largest += has_larger ? 0 : 1;
  }
  return 2 * empty > rows.size() || (rows.size() > 2 && 4 * std::max(least, largest) >= 3 * rows.size());
}

// If the values from the column `first` on form a square with a distinct diagonal: the text before each of its rows.
std::vector<std::string> rows_of_square(const TableReader& table, const TableFormat& format, std::size_t first) {
  if (!has_distinct_diagonal(table, first)) return {};
  const std::size_t width = table.header().size() - first, before = first > 0 ? first - 1 : 0;
  std::vector<std::string> texts;
  if (FileStamp::of(table.path()).is_regular) {
    for (TableReader all{table.path(), {.text = {.format = format}}}; texts.size() <= width && all.next();)
      texts.emplace_back(all.text(before));
  } else {
    for (const auto& row : table.sample()) texts.push_back(row[before]);
  }
  const bool has_last_separator =
      std::ranges::all_of(table.sample(), [](const auto& row) { return row.back().empty(); });
  if (texts.size() != width && (!has_last_separator || texts.size() + 1 != width)) texts.clear();
  return texts;
}

std::vector<std::string> names_from(const TableReader& table, std::size_t first) {
  return {table.header().begin() + static_cast<std::ptrdiff_t>(first), table.header().end()};
}

MatrixLayout numbered_layout(std::size_t size) {
  MatrixLayout layout{.note =
                          fmt::format(R"(the matrix has no names, so its regions are called "0" to "{}")", size - 1)};
  for (std::size_t i = 0; i < size; ++i) layout.destinations.push_back(std::to_string(i));
  return layout;
}

// A square in which one side gives its names to the other.
std::optional<MatrixLayout> layout_of_square(const TableReader& table, const TableFormat& format, std::size_t first) {
  std::vector<std::string> rows = rows_of_square(table, format, first);
  if (rows.empty()) return std::nullopt;
  MatrixLayout layout;
  if (!lacks_header(table)) {
    layout.destinations = names_from(table, first);
    layout.destinations.resize(rows.size());
    layout.note = "the rows have no names, so they are taken for the regions of the header, in the same order";
  } else if (first > 0) {
    layout.destinations = std::move(rows);
    layout.note = "the columns have no names, so they are taken for the regions of the rows, in the same order";
  } else {
    layout = numbered_layout(rows.size());
    if (table.sample().front() == layout.destinations)
      layout.warning =
          "the first row is taken for values; if it numbers the columns, the matrix is not square, so "
          "begin each row with the name of its region";
  }
  layout.first_value = first;
  layout.is_evident = true;
  return layout;
}

MatrixLayout layout_with_names(const TableReader& table, std::size_t corner) {
  const bool has_names = has_names_in(table, corner);
  const bool follows_index = !has_names && corner + 1 < table.header().size() && has_names_in(table, corner + 1);
  const std::size_t sources = follows_index ? corner + 1 : corner;
  MatrixLayout layout{.sources = sources,
                      .first_value = sources + 1,
                      .destinations = names_from(table, sources + 1),
                      .is_evident = has_sources_in_header(table, sources)};
  const std::string name = shown_text(table.header()[sources]);
  const auto is_destination = [&](const auto& row) {
    return std::ranges::count(layout.destinations, row[sources]) > 0;
  };
  if (follows_index) {
    layout.note = fmt::format(R"(the first column has no names, so the sources are read from the column "{}")", name);
  } else if (measured_number(name) == 0.0) {
    // In a symmetric matrix without names, the first row also equals the first column. Names have no fractions.
    const auto has_fraction = [](const std::string& text) { return text.find('.') != std::string::npos; };
    layout.is_evident = layout.is_evident && (has_names || std::ranges::none_of(layout.destinations, has_fraction));
    if (!has_names)
      layout.warning =
          R"(the first row and column are taken for names; if they are values, set "header_line" in "format" to 0)";
  } else if (!has_names && !table.sample().empty() && std::ranges::none_of(table.sample(), is_destination)) {
    layout.warning =
        "the numbers in the first column are taken for names of regions, which the header does not have; "
        "if they are none, begin each row with the name of its region";
  }
  return layout;
}

}  // namespace

MatrixLayout matrix_layout(const TableReader& table, const TableFormat& format) {
  std::size_t corner = 0;
  while (corner + 1 < table.header().size() && table.is_empty_column(corner)) ++corner;
  MatrixLayout named = layout_with_names(table, corner);
  const auto& rows = table.sample();
  if (rows.size() < 2 || table.header().size() < 2) return named;
  // If only the corner of the diagonal is empty, the first row and column have names that are numbers.
  if (lacks_header(table) && rows[0][0].empty() && !rows[1][1].empty()) return named;
  if (const auto square = layout_of_square(table, format, corner)) return *square;
  if (named.is_evident) return named;
  if (has_row_numbers_in(table, corner) || (lacks_header(table) && has_names_in(table, corner)))
    if (const auto square = layout_of_square(table, format, corner + 1)) return *square;
  return lacks_header(table) && !has_names_in(table, 0) ? numbered_layout(table.header().size()) : named;
}

std::optional<TableFormat> corrected_matrix_format(const TableReader& table, const TableFormat& format) {
  if (format.header_line || table.sample().size() > table.header().size() + 1 ||
      (!lacks_header(table) && !measured_number(table.header().back())) || !FileStamp::of(table.path()).is_regular ||
      matrix_layout(table, format).is_evident)
    return std::nullopt;
  TableFormat other = format;
  TableReader first{table.path(), {.text = {.format = format}}};
  other.header_line = lacks_header(table) && first.next() ? first.line() : 0;
  // A row with equal cells is no header.
  if (const auto row = first.records().row();
      other.header_line > 0U && std::set(row.begin(), row.end()).size() < row.size())
    return std::nullopt;
  const TableReader reopened{table.path(), {.text = {.format = other}}};
  return matrix_layout(reopened, other).is_evident ? std::optional{other} : std::nullopt;
}

}  // namespace stakemine::config
