// SPDX-License-Identifier: Apache-2.0
/// Chooses the rows of a table by the fields "where", "distinct" and "count_column".
#pragma once

#include "stakemine/input/value.hpp"

#include "input/table/commented_rows.hpp"
#include "input/table/table_reader.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

namespace stakemine::config {

inline constexpr std::string_view kWhereText =
    R"(The rows to take: a text or a list of texts for each column, such as {"status": "bonded"}. Default: all.)";
inline constexpr std::string_view kDistinctText =
    R"(A column, such as "host". Of the rows that have the same text in it, only the first is taken. Default: all.)";
inline constexpr std::string_view kCountColumnText =
    "A column that says for how many equal nodes each row stands. Default: one.";

/// These fields choose the rows. They apply in this order.
struct RowChoice {
  std::optional<Value> where{};
  std::optional<std::string> distinct{}, count_column{};

  /// \param fields a struct of the config that has these three members.
  [[nodiscard]] static RowChoice of(const auto& fields) { return {fields.where, fields.distinct, fields.count_column}; }
};

/// By their counts, the rows of a table may stand for at most this many nodes.
inline constexpr std::uint64_t kMaxCountedNodes = 10'000'000;

/// Returns the whole number ≥ 0 in a cell of a column of counts, or nothing if the cell has none.
[[nodiscard]] std::optional<double> count_in_cell(const TableReader& table, std::size_t column);

/// For "where", texts are compared by their spelling_key(), and numbers by their value.
class RowFilter {
 public:
  /// \param table must outlive this. \throws UserError for an unknown column, or if `where` is no object.
  explicit RowFilter(TableReader& table, const RowChoice& choice = {});

  /// Moves the table to the next row that matches. At the end, a note counts the others, and a warning names the rows
  /// that may be comments. \throws UserError if none matched, or for an illegal count.
  [[nodiscard]] bool next();
  /// Returns the number of nodes for which the current row stands, ≥ 1.
  [[nodiscard]] std::uint64_t copies() const { return copies_; }

 private:
  struct Wanted {
    std::size_t column = 0;
    Value::Array values{};
    std::uint64_t left_out = 0;
    std::set<std::string> others{};  ///< the first texts that did not match
  };
  [[nodiscard]] bool matches(const Wanted& wanted) const;
  [[nodiscard]] bool passes_where();
  [[nodiscard]] bool is_repeated();
  [[nodiscard]] std::uint64_t read_count();
  void report_where() const;
  void report() const;

  TableReader& table_;
  std::vector<Wanted> wanted_;
  PossibleComments comments_;
  std::optional<std::size_t> distinct_, counts_;  // columns
  std::unordered_set<std::string> seen_;          // the texts of `distinct_` so far
  std::uint64_t rows_ = 0, taken_ = 0;            // all rows, and those that "where" takes
  std::uint64_t repeated_ = 0, nodes_ = 0, copies_ = 1;
};

}  // namespace stakemine::config
