// SPDX-License-Identifier: Apache-2.0
/// Handles rows that begin with "#" and have all their fields. Such a row is either commented out, or begins with a
/// name such as "#1". Unless the format decides, TableReader passes it on, because the answer depends on the kind of
/// table.
#pragma once

#include "input/table/column_roles.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/table_reader.hpp"

#include <functional>
#include <optional>
#include <set>
#include <string>

namespace stakemine::config {

/// Returns whether the current row begins with "#". A field in quotes is never a comment, and neither is a text from
/// JSON.
[[nodiscard]] bool begins_with_comment_mark(const CsvReader& records);
/// Returns whether the current row begins so, and the table's format does not say what that means.
[[nodiscard]] bool may_be_comment(const TableReader& table);

/// Collects the lines of such rows for a reader that cannot tell a comment from a name.
class PossibleComments {
 public:
  /// Call it for each row that is used.
  void check_row(const TableReader& table);
  /// Adds the rows of the next part of the same table.
  void append(const PossibleComments& later);
  /// \throws UserError that names the lines, unless no row or every row begins with "#".
  void refuse(const std::string& path) const;

 private:
  LineList lines_;
  bool has_other_rows_ = false;
};

/// Reads a list of links, and skips those that are commented out. A first field that begins with "#" is a name if it is
/// also the end of a link in a later column, if it has a link to another such name, as in "#1,#2", or if the config
/// that is being read names it.
class LinkRows {
 public:
  /// \param table is before its first row, and must outlive this. A pipe must be buffered, since it may be read twice.
  LinkRows(TableReader& table, EndColumns ends) : table_(table), from_start_(table), ends_(ends) {}

  /// Moves the table to the next link. At the end, a warning names the skipped lines.
  [[nodiscard]] bool next();

 private:
  using Names = std::set<std::string, std::less<>>;
  [[nodiscard]] Names read_comments();

  TableReader& table_;
  TableReader from_start_;
  EndColumns ends_;
  std::optional<Names> comments_;  // their first fields; absent until a row begins with "#"
  LineList skipped_;
};

}  // namespace stakemine::config
