// SPDX-License-Identifier: Apache-2.0
/// Chooses the rows of a table by the field "where".
#pragma once

#include "stakemine/config/table_reader.hpp"
#include "stakemine/config/value.hpp"

#include "config/table/commented_rows.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

inline constexpr std::string_view kWhereText =
    R"(The rows to take: a text or a list of texts for each column, such as {"status": "bonded"}. Default: all.)";

/// Texts are compared by their spelling_key(), and numbers by their value.
class RowFilter {
 public:
  /// \param table must outlive this. \throws UserError for an unknown column, or if `where` is no object.
  explicit RowFilter(TableReader& table, const std::optional<Value>& where = {});

  /// Moves the table to the next row that matches. At the end, a note counts the others, and a warning names the rows
  /// that may be comments. \throws UserError if none matched.
  [[nodiscard]] bool next();

 private:
  struct Wanted {
    std::size_t column = 0;
    Value::Array values{};
    std::uint64_t left_out = 0;
    std::set<std::string> others{};  ///< the first texts that did not match
  };
  [[nodiscard]] bool matches(const Wanted& wanted) const;
  void report() const;

  TableReader& table_;
  std::vector<Wanted> wanted_;
  PossibleComments comments_;
  std::uint64_t rows_ = 0, taken_ = 0;
};

}  // namespace stakemine::config
