// SPDX-License-Identifier: Apache-2.0
#include "input/table/sheet.hpp"

#include "stakemine/core/assert.hpp"

#include "input/text/cell_text.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::config {

void Sheet::add(std::uint32_t row, std::uint32_t column, CellType type, std::string_view text) {
  const Cell cell{.row = row,
                  .column = static_cast<std::uint16_t>(column),
                  .type = type,
                  .begin = static_cast<std::uint32_t>(texts_.view().size()),
                  .bytes = static_cast<std::uint32_t>(text.size())};
  STAKEMINE_ASSERT(column < kMaxColumns);
  STAKEMINE_ASSERT(cells_.empty() || is_before(cells_.back(), cell), "cells are in order");
  count(cell, cells_.size() + 1);
  texts_.append(text);
  cells_.push_back(cell);
  if (filled_rows_.empty() || filled_rows_.back() != row) filled_rows_.push_back(row);
}

void Sheet::count(const Cell& cell, std::size_t cells) {
  shown_bytes_ += cell.bytes;
  texts_.check_size(shown_bytes_ + cells * sizeof(Cell));
}

void Sheet::forget_value(std::size_t index) {
  cells_[index].type = CellType::formula_without_value;
  cells_[index].bytes = 0;
}

void Sheet::finish(std::vector<MergedRows> merged) {
  repeat_merged_values(std::move(merged));
  close_gaps();
  if (filled_rows_.size() * width_ > kMaxArea)
    throw UserError(fmt::format(
        "{}: its sheet has {} rows and {} columns, which is more than the limit of {} cells; save it as plain CSV",
        path(), filled_rows_.size(), width_, kMaxArea));
}

void Sheet::repeat_merged_values(std::vector<MergedRows> merged) {
  std::ranges::sort(merged, {}, [](const MergedRows& range) { return std::pair{range.column, range.first_row}; });
  std::vector<Cell> repeated;
  MergedRows before;
  for (const MergedRows& range : merged) {
    const Cell* const first = find(range.first_row, range.column);
    const bool overlaps = range.column == before.column && range.first_row <= before.last_row;
    if (first == nullptr || overlaps) continue;
    before = range;
    for (auto row = std::ranges::upper_bound(filled_rows_, range.first_row);
         row != filled_rows_.end() && *row <= range.last_row; ++row) {
      count(*first, cells_.size() + 2 * repeated.size());
      repeated.emplace_back(*first).row = *row;
    }
  }
  if (repeated.empty()) return;
  has_merged_rows_ = true;
  // The repeated cells come first, so that they replace the values that a merged range hides.
  cells_.insert(cells_.begin(), repeated.begin(), repeated.end());
  std::stable_sort(cells_.begin(), cells_.end(), is_before);
  const auto is_same_cell = [](const Cell& a, const Cell& b) { return !is_before(a, b); };
  cells_.erase(std::unique(cells_.begin(), cells_.end(), is_same_cell), cells_.end());
}

void Sheet::close_gaps() {
  std::vector<bool> is_used;
  for (const Cell& cell : cells_) {
    if (cell.column >= is_used.size()) is_used.resize(cell.column + 1U);
    is_used[cell.column] = true;
  }
  std::vector<std::uint16_t> new_columns(is_used.size());
  std::size_t next = 0;
  std::size_t gap = 0;
  for (std::size_t column = 0; column < is_used.size(); ++column) {
    if (!is_used[column]) {
      ++gap;
      continue;
    }
    if (gap <= kWidestGap) next += gap;
    gap = 0;
    new_columns[column] = static_cast<std::uint16_t>(next++);
  }
  for (Cell& cell : cells_) cell.column = new_columns[cell.column];
  width_ = std::max<std::size_t>(next, 1);
}

std::span<const Sheet::Cell> Sheet::cells_of(std::uint64_t row) const {
  const auto begin =
      std::partition_point(cells_.begin(), cells_.end(), [&](const Cell& cell) { return cell.row < row; });
  return {begin, std::partition_point(begin, cells_.end(), [&](const Cell& cell) { return cell.row == row; })};
}

const Sheet::Cell* Sheet::find(std::uint64_t row, std::size_t column) const {
  const auto found = std::partition_point(cells_.begin(), cells_.end(), [&](const Cell& cell) {
    return cell.row != row ? cell.row < row : cell.column < column;
  });
  return found != cells_.end() && found->row == row && found->column == column ? &*found : nullptr;
}

std::uint64_t Sheet::filled_rows_below(std::uint64_t row) const {
  return static_cast<std::uint64_t>(filled_rows_.end() -
                                    std::upper_bound(filled_rows_.begin(), filled_rows_.end(), row));
}

void Sheet::read_row(std::uint64_t row, std::vector<std::string_view>& texts) const {
  const std::span<const Cell> cells = cells_of(row);
  texts.assign(cells.empty() ? 1 : width_, {});
  for (const Cell& cell : cells) texts[cell.column] = text_of(cell);
}

CellType Sheet::type_at(std::uint64_t row, std::size_t column) const {
  const Cell* const cell = find(row, column);
  return cell == nullptr ? CellType::text : cell->type;
}

bool Sheet::row_has(std::uint64_t row, CellType type) const {
  return std::ranges::any_of(cells_of(row), [&](const Cell& cell) { return cell.type == type; });
}

std::vector<std::uint64_t> Sheet::count_below(std::uint64_t row, CellType type) const {
  std::vector<std::uint64_t> counts(width_);
  for (const Cell& cell : cells_) counts[cell.column] += cell.row > row && cell.type == type ? 1 : 0;
  return counts;
}

std::vector<std::string> Sheet::names_beside(std::string_view name) const {
  constexpr std::uint32_t kRowsOfHeader = 50;
  const std::string wanted = name_key(name);
  for (const Cell& cell : cells_) {
    if (wanted.empty() || cell.row > kRowsOfHeader) break;
    if (name_key(text_of(cell)) != wanted) continue;
    std::vector<std::string> names;
    for (const Cell& beside : cells_of(cell.row)) names.push_back(name_key(text_of(beside)));
    std::ranges::sort(names);
    return names;
  }
  return {};
}

void Sheet::write_csv(TextInMemory& csv) const {
  std::vector<std::string_view> texts;
  for (std::uint64_t row = 1; row <= last_row(); ++row) {
    read_row(row, texts);
    std::string line;
    for (const std::string_view text : texts) {
      const std::size_t quotes = text.find_first_of(",;|\t \"\r\n") == std::string_view::npos ? 0 : 1;
      line.append(quotes, '"');
      for (const char byte : text) line.append(byte == '"' ? 2 : 1, byte);
      line.append(quotes, '"').append(",");
    }
    line.back() = '\n';
    csv.append(line);
  }
}

}  // namespace stakemine::config
