// SPDX-License-Identifier: Apache-2.0
/// Accounts for the rows of one file: rows read = rows used + rows left out, by column and reason.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::config {

class RowLedger {
 public:
  /// If a larger share of the rows is left out, the ledger is a warning.
  static constexpr double kHarmlessShare = 0.05;

  void count_row() { ++rows_; }
  /// Records that a counted row is left out. \param text of the field that has no value: empty, or such as "NA".
  void leave_out(std::size_t column, std::string_view text);
  /// Records the class or the holder of a row that is left out.
  void lose_value(std::size_t column, std::string_view value);
  /// Adds the ledger of another part of the same file.
  void add(const RowLedger& part);

  [[nodiscard]] std::uint64_t rows() const { return rows_; }
  [[nodiscard]] std::uint64_t rows_left_out() const { return rows_left_out_; }

  /// Passes the ledger to core/input_notes.hpp, if a row is left out.
  void tell(const std::string& file, const std::vector<std::string>& header) const;
  /// Warns of the values of a column that no row in use has. \param kind "class" or "holder". \param used its texts in
  /// the rows that are used.
  void warn_of_vanished(const std::string& file, const std::vector<std::string>& header, std::size_t column,
                        std::string_view kind, const std::vector<std::string>& used) const;

 private:
  using RowsByText = std::map<std::string, std::uint64_t, std::less<>>;

  std::uint64_t rows_ = 0, rows_left_out_ = 0;
  std::map<std::size_t, RowsByText> reasons_, lost_values_;  // by column
};

}  // namespace stakemine::config
