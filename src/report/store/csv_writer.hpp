// SPDX-License-Identifier: Apache-2.0
/// Writes CSV files that config::CsvReader, spreadsheets and data frames read back unchanged (RFC 4180, lines ending in
/// LF).
#pragma once

#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <ostream>
#include <string>
#include <string_view>

namespace stakemine::report {

/// Writes cell after cell; end_row() ends the record. Numbers are the shortest text that reads back as the same
/// double ("inf", "-inf" and "nan" if they are not finite); text is quoted if necessary. Not thread-safe.
class CsvWriter {
 public:
  /// \param out must outlive the writer.
  explicit CsvWriter(std::ostream& out) : out_(out) {}

  void header(std::initializer_list<std::string_view> names);

  void cell(std::string_view text);
  void cell(const char* text) { cell(std::string_view{text}); }
  void cell(double number);
  template <std::unsigned_integral Integer>
  void cell(Integer number) {
    integer(number);
  }
  /// Writes an empty cell if there is no value.
  void cell(std::optional<double> number);
  void end_row();

 private:
  void integer(std::uint64_t number);
  /// Appends a cell as it is.
  void append(std::string_view text);
  /// Returns the place for the text of the next cell; end_cell() takes the end of that text.
  char* begin_cell(std::size_t most_bytes);
  void end_cell(char* end);

  std::ostream& out_;
  std::string row_;       // a buffer for the row, with a comma after each cell; written to out_ when it is complete
  std::size_t size_ = 0;  // of the row
};

}  // namespace stakemine::report
