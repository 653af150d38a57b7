// SPDX-License-Identifier: Apache-2.0
/// Chooses the rows of a table by the fields "where", "distinct", "sum_by" and "count_column".
#pragma once

#include "stakemine/input/value.hpp"

#include "input/table/commented_rows.hpp"
#include "input/table/quantity_cells.hpp"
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
inline constexpr std::string_view kSumByText =
    R"(A column, such as "staker". The rows that have the same text in it are one node. Their stakes are added up, and )"
    "the first row gives all other values. Default: each row is a node.";
inline constexpr std::string_view kCountColumnText =
    "A column that says for how many equal nodes each row stands. An empty cell counts as one. Default: one.";

/// These fields choose the rows. They apply in this order.
struct RowChoice {
  std::optional<Value> where{};
  std::optional<std::string> distinct{}, sum_by{}, count_column{};

  /// \param fields a struct of the config that has these members.
  [[nodiscard]] static RowChoice of(const auto& fields) {
    return {fields.where, fields.distinct, fields.sum_by, fields.count_column};
  }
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
  /// Finds the rows that repeat an earlier text in one column.
  struct Repeats {
    std::size_t column = 0;
    std::unordered_set<std::string> seen{};
    std::uint64_t count = 0;

    [[nodiscard]] bool has_row(const TableReader& table);
  };
  [[nodiscard]] bool matches(const Wanted& wanted) const;
  [[nodiscard]] bool passes_where();
  [[nodiscard]] std::uint64_t read_count();
  void report_where() const;
  void report() const;

  TableReader& table_;
  std::vector<Wanted> wanted_;
  PossibleComments comments_;
  std::optional<Repeats> distinct_, summed_;
  std::optional<std::size_t> counts_;  // the column
  LineList uncounted_;
  std::uint64_t rows_ = 0, taken_ = 0;  // all rows, and those that "where" takes
  std::uint64_t nodes_ = 0, copies_ = 1;
};

}  // namespace stakemine::config
