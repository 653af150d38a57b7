// SPDX-License-Identifier: Apache-2.0
/// Some tools write a latency of 0 for a host that never answered, and tell of the failure in another column.
#pragma once

#include "input/table/quantity_cells.hpp"
#include "input/table/table_reader.hpp"

#include <cstddef>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// Finds the rows with a latency of 0 beside lost packets, no received packets, or a status such as "timeout".
class UnansweredPings {
 public:
  /// \param table must outlive this. \param latencies a column.
  UnansweredPings(const TableReader& table, std::size_t latencies);

  /// Returns whether the current row is such a row.
  [[nodiscard]] bool is_in_row() const;
  /// Remembers that the 0 of the current row counts as a latency.
  void keep_row() { kept_.add(table_.line()); }
  /// Warns of the kept rows, if there are any.
  void warn(std::string_view remedy) const;

 private:
  struct Witness {
    std::size_t column = 0;
    bool (*shows_failure)(std::string_view cell) = nullptr;
  };

  const TableReader& table_;
  std::size_t latencies_;
  std::vector<Witness> witnesses_;
  LineList kept_;
};

}  // namespace stakemine::config
