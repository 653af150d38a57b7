// SPDX-License-Identifier: Apache-2.0
/// Rows of which only some numbers are stored, all others being 0: compressed sparse rows (Tinney and Walker 1967). The
/// numbers of all rows are in one list, and their columns in another; a row is a range of both. Rows are reordered or
/// selected by copying ranges, not numbers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::learning {

/// Says how rows are stored in memory.
enum class Storage {
  dense,   ///< every number
  sparse,  ///< only the numbers that the source lists
};
[[nodiscard]] std::span<const std::pair<std::string_view, Storage>> enum_names(Storage);

/// A row's range [begin, end) in the list of stored numbers.
struct RowExtent {
  std::uint64_t begin = 0, end = 0;

  [[nodiscard]] std::size_t size() const { return static_cast<std::size_t>(end - begin); }
};

/// The structure of sparse rows. Columns ascend within a row and are less than d.
struct SparsePattern {
  std::vector<RowExtent> rows;         ///< [n]
  std::vector<std::uint32_t> columns;  ///< column of each stored number
};

/// The stored numbers of a row. Some may be 0.
template <class T>
struct SparseRow {
  std::span<const std::uint32_t> columns;
  const T* values = nullptr;  ///< [columns.size()]
};

/// A view of m sparse rows; T is double or float. Does not own them.
template <class T>
struct SparseRows {
  std::span<const RowExtent> extents;  ///< [m]
  std::size_t width = 0;               ///< d
  const std::uint32_t* columns = nullptr;
  const T* values = nullptr;

  [[nodiscard]] std::size_t size() const { return extents.size(); }
  [[nodiscard]] SparseRow<T> row(std::size_t index) const {
    const RowExtent& own = extents[index];
    return {{columns + own.begin, own.size()}, values + own.begin};
  }
};

/// The count of stored numbers in the rows.
[[nodiscard]] inline std::uint64_t stored_number_count(std::span<const RowExtent> rows) {
  std::uint64_t count = 0;
  for (const RowExtent& row : rows) count += row.end - row.begin;
  return count;
}

}  // namespace stakemine::learning
