// SPDX-License-Identifier: Apache-2.0
/// Stores the typed cells of one sheet of a workbook. Only cells that have a content take memory.
#pragma once

#include "input/table/cell_type.hpp"
#include "input/text/text_in_memory.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// Rows are counted from 1, as spreadsheet programs show them, and columns from 0. After finish(), a sheet is immutable
/// and thread-safe.
class Sheet {
 public:
  /// The xlsx format sets these limits.
  static constexpr std::uint32_t kMaxRows = 1'048'576, kMaxColumns = 16'384;
  /// This limits the number of rows that have a cell, times the number of columns.
  static constexpr std::uint64_t kMaxArea = std::uint64_t{1} << 27;
  /// A wider gap between two columns is closed, so that a stray cell far to the right costs only one column.
  static constexpr std::uint32_t kWidestGap = 16;

  /// These cells of one column all show the value of the first.
  struct MergedRows {
    std::uint32_t column = 0, first_row = 0, last_row = 0;
  };

  Sheet(const std::string& path, double memory_bytes) : texts_(path, memory_bytes) {}

  /// Cells must be added row by row, from left to right. \throws UserError if they take too much memory.
  void add(std::uint32_t row, std::uint32_t column, CellType type, std::string_view text);
  /// Makes the cell that was added as the index-th one a formula without a value.
  void forget_value(std::size_t index);
  /// Repeats merged values in the rows that have other cells, and closes wide gaps. \throws UserError beyond kMaxArea.
  void finish(std::vector<MergedRows> merged);

  [[nodiscard]] const std::string& path() const { return texts_.path(); }
  [[nodiscard]] std::size_t cell_count() const { return cells_.size(); }
  /// Returns the number of columns, which is at least 1.
  [[nodiscard]] std::size_t width() const { return width_; }
  /// Returns the last row that has a cell, or 0 if no row has one.
  [[nodiscard]] std::uint64_t last_row() const { return cells_.empty() ? 0 : cells_.back().row; }
  /// Returns how many rows below this one have a cell.
  [[nodiscard]] std::uint64_t filled_rows_below(std::uint64_t row) const;
  /// Estimates the size of the sheet as CSV.
  [[nodiscard]] std::uint64_t text_bytes() const { return shown_bytes_ + filled_rows_.size() * width_; }

  /// Sets `texts` to a text for each column; for a row without cells, to one empty text.
  void read_row(std::uint64_t row, std::vector<std::string_view>& texts) const;
  [[nodiscard]] CellType type_at(std::uint64_t row, std::size_t column) const;
  [[nodiscard]] bool row_has(std::uint64_t row, CellType type) const;
  /// Counts, for each column, the cells below `row` that have this type.
  [[nodiscard]] std::vector<std::uint64_t> count_below(std::uint64_t row, CellType type) const;
  /// Looks among the first rows for one that has this name, and returns the sorted name_key() of its cells. The result
  /// is empty if no such row exists.
  [[nodiscard]] std::vector<std::string> names_beside(std::string_view name) const;
  [[nodiscard]] bool has_merged_rows() const { return has_merged_rows_; }

  /// Appends the rows as CSV with commas.
  void write_csv(TextInMemory& csv) const;

 private:
  struct Cell {
    std::uint32_t row = 0;
    std::uint16_t column = 0;
    CellType type = CellType::text;
    std::uint32_t begin = 0, bytes = 0;  // of its text in texts_
  };

  static bool is_before(const Cell& a, const Cell& b) { return a.row != b.row ? a.row < b.row : a.column < b.column; }
  [[nodiscard]] std::string_view text_of(const Cell& cell) const {
    return texts_.view().substr(cell.begin, cell.bytes);
  }
  [[nodiscard]] std::span<const Cell> cells_of(std::uint64_t row) const;
  /// Returns null if the cell is empty.
  [[nodiscard]] const Cell* find(std::uint64_t row, std::size_t column) const;
  /// Adds the cell's text to shown_bytes_, and checks the memory for so many cells.
  void count(const Cell& cell, std::size_t cells);
  void repeat_merged_values(std::vector<MergedRows> merged);
  void close_gaps();

  TextInMemory texts_;
  std::vector<Cell> cells_;                 // sorted by is_before()
  std::vector<std::uint32_t> filled_rows_;  // ascending
  std::uint64_t shown_bytes_ = 0;           // of the texts of all cells; a merged text counts in each of its rows
  std::size_t width_ = 1;
  bool has_merged_rows_ = false;
};

}  // namespace stakemine::config
