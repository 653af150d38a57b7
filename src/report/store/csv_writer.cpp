// SPDX-License-Identifier: Apache-2.0
#include "report/store/csv_writer.hpp"

#include "input/json/number_text.hpp"
#include "report/store/formula_text.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <utility>

namespace stakemine::report {

inline char* CsvWriter::begin_cell(std::size_t most_bytes) {
  if (row_.size() <= size_ + most_bytes) row_.resize(2 * (size_ + most_bytes + 1));
  return row_.data() + size_;
}

inline void CsvWriter::end_cell(char* end) {
  size_ = static_cast<std::size_t>(end - row_.data()) + 1;
  *end = ',';
}

inline void CsvWriter::append(std::string_view text) {
  end_cell(std::ranges::copy(text, begin_cell(text.size())).out);
}

void CsvWriter::header(std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) cell(name);
  end_row();
}

void CsvWriter::cell(std::string_view text) {
  const bool needs_quotes =
      std::ranges::any_of(text, [](char c) { return c == ',' || c == '"' || c == '\r' || c == '\n'; });
  if (!needs_quotes && !is_formula(text)) return append(text);
  std::string escaped = is_formula(text) ? "'" : "";
  for (const char character : text) escaped.append(character == '"' ? 2 : 1, character);
  append(needs_quotes ? '"' + escaped + '"' : escaped);
}

void CsvWriter::cell(double number) {
  end_cell(config::write_number(begin_cell(config::kNumberTextBytes), number));
}

void CsvWriter::cell(std::optional<double> number) {
  number ? cell(*number) : append("");
}

void CsvWriter::integer(std::uint64_t number) {
  constexpr std::size_t kMostDigits = std::numeric_limits<std::uint64_t>::digits10 + 1;
  char* const digits = begin_cell(kMostDigits);
  end_cell(std::to_chars(digits, digits + kMostDigits, number).ptr);
}

void CsvWriter::end_row() {
  if (size_ == 0) append("");
  row_[size_ - 1] = '\n';
  out_.write(row_.data(), static_cast<std::streamsize>(std::exchange(size_, 0)));
}

}  // namespace stakemine::report
