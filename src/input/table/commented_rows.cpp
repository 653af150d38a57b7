// SPDX-License-Identifier: Apache-2.0
#include "input/table/commented_rows.hpp"

#include "stakemine/core/error.hpp"

#include "core/input_notes.hpp"
#include "input/json/document_scope.hpp"

#include <string_view>

#include <fmt/core.h>

namespace stakemine::config {

bool begins_with_comment_mark(const CsvReader& records) {
  if (records.row().empty() || records.row().front().find('#') == std::string_view::npos) return false;
  const std::string_view first = trimmed(records.row().front());
  return first.starts_with('#') && !is_spreadsheet_error(first) && !records.begins_with_quote();
}

bool may_be_comment(const TableReader& table) {
  return begins_with_comment_mark(table.records()) && !table.has_comments().has_value();
}

void PossibleComments::check_row(const TableReader& table) {
  if (may_be_comment(table)) {
    lines_.add(table.line());
  } else if (!has_other_rows_) {
    has_other_rows_ = !table.is_named_total();
  }
}

void PossibleComments::append(const PossibleComments& later) {
  lines_.append(later.lines_);
  has_other_rows_ = has_other_rows_ || later.has_other_rows_;
}

void PossibleComments::refuse(const std::string& path) const {
  if (lines_.size() == 0 || !has_other_rows_) return;
  throw UserError(fmt::format(
      R"({}: "#" begins {}, which may be a comment or data; beside "path", write "format": {{"comments": true}} to )"
      R"(skip such rows, or false to read them (`inspect` and `predict` take --format comments=true))",
      path, lines_.text()));
}

bool LinkRows::next() {
  while (table_.next()) {
    if (!may_be_comment(table_)) return true;
    if (!comments_) comments_ = read_comments();
    if (!comments_->contains(table_.text(0))) return true;
    skipped_.add(table_.line());
  }
  if (skipped_.size() > 0)
    warn_of_input(table_.path(),
                  fmt::format(R"({} {}; in CSV, put a name that begins with "#" in quotes)", skipped_.text(),
                              skipped_.size() == 1 ? "is skipped as a comment" : "are skipped as comments"));
  return false;
}

LinkRows::Names LinkRows::read_comments() {
  Names candidates, nodes, beside_hash;
  bool has_links = false;
  while (from_start_.next()) {
    const bool is_candidate = may_be_comment(from_start_);
    const std::string_view first = from_start_.text(0);
    if (is_candidate) {
      candidates.emplace(first);
    } else {
      nodes.emplace(first);
      has_links = true;
    }
    for (const std::size_t column : {ends_.from, ends_.to}) {
      if (column == 0) continue;
      const std::string_view end = from_start_.text(column);
      nodes.emplace(end);
      if (is_candidate && end.starts_with('#')) beside_hash.emplace(first);
    }
  }
  const auto names = std::erase_if(candidates, [&](const std::string& first) {
    // "##1,#2" is a comment, and so is "#alder,#2" if "alder" is a node.
    const std::string_view rest = trimmed(std::string_view{first}.substr(1));
    return nodes.contains(first) || (beside_hash.contains(first) && !rest.starts_with('#') && !nodes.contains(rest));
  });
  // If no link would remain, the rows are numbered as "#1", "#2" and so on.
  if (!has_links && names == 0) candidates.clear();
  for (const std::string& named : DocumentScope::texts()) candidates.erase(named);
  return candidates;
}

}  // namespace stakemine::config
