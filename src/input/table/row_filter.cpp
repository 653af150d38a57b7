// SPDX-License-Identifier: Apache-2.0
#include "input/table/row_filter.hpp"

#include "core/input_notes.hpp"
#include "input/table/json_table.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::config {

std::optional<double> count_in_cell(const TableReader& table, std::size_t column) {
  const std::optional<double> count = table.parse(column, table.text(column));
  return count && *count >= 0 && *count == std::floor(*count) ? count : std::nullopt;
}

RowFilter::RowFilter(TableReader& table, const RowChoice& choice) : table_(table) {
  if (choice.sum_by && choice.count_column)
    throw UserError(R"("sum_by" joins rows, and "count_column" multiplies them; remove one)");
  if (choice.distinct) distinct_ = Repeats{table.column_index(*choice.distinct)};
  if (choice.sum_by) summed_ = Repeats{table.column_index(*choice.sum_by)};
  if (choice.count_column) counts_ = table.column_index(*choice.count_column);
  const std::optional<Value>& where = choice.where;
  if (!where) return;
  if (!where->is_object())
    throw UserError(fmt::format(R"("where" is {}; expected an object, such as {{"status": "bonded"}})", where->kind()));
  for (const Entry& entry : where->object())
    wanted_.push_back({.column = table.column_index(entry.key),
                       .values = entry.value.is_array() ? entry.value.array() : Value::Array(1, entry.value)});
}

bool RowFilter::matches(const Wanted& wanted) const {
  const std::string_view text = table_.text(wanted.column);
  return std::ranges::any_of(wanted.values, [&](const Value& value) {
    if (value.is_number()) return table_.parse(wanted.column, text) == value.number();
    return spelling_key(text) == spelling_key(text_of_value(value));
  });
}

bool RowFilter::passes_where() {
  constexpr std::size_t kShownTexts = 4;
  const auto failed = std::ranges::find_if_not(wanted_, [&](const Wanted& wanted) { return matches(wanted); });
  if (failed == wanted_.end()) return true;
  ++failed->left_out;
  if (failed->others.size() < kShownTexts) failed->others.insert(shown_text(table_.text(failed->column)));
  return false;
}

// A row without a text never counts as repeated, because such rows need not be the same node.
bool RowFilter::Repeats::has_row(const TableReader& table) {
  if (table.text(column).empty()) return false;
  const bool is_new = seen.emplace(table.text(column)).second;
  if (!is_new) ++count;
  return !is_new;
}

std::uint64_t RowFilter::read_count() {
  if (!counts_) return 1;
  if (table_.is_named_total()) {
    note_input(table_.path(), fmt::format("line {} holds the total of the other rows, and is left out", table_.line()));
    return 0;
  }
  std::optional<double> count = count_in_cell(table_, *counts_);
  if (is_gap(table_.text(*counts_))) {
    uncounted_.add(table_.line());
    count = 1;
  }
  if (!count)
    throw table_.error(*counts_, fmt::format(R"("{}" is not legal; expected the number of nodes, a whole number ≥ 0)",
                                             shown_text(table_.text(*counts_))));
  if (*count > static_cast<double>(kMaxCountedNodes - nodes_))
    throw table_.error(*counts_, fmt::format(R"(the counts add up to more than {} nodes, the limit; give each kind of )"
                                             R"(node a group with a "count")",
                                             kMaxCountedNodes));
  nodes_ += static_cast<std::uint64_t>(*count);
  return static_cast<std::uint64_t>(*count);
}

bool RowFilter::next() {
  while (table_.next()) {
    ++rows_;
    if (!passes_where()) continue;
    ++taken_;
    if (distinct_ && distinct_->has_row(table_)) continue;
    if (summed_ && summed_->has_row(table_)) continue;
    copies_ = read_count();
    if (copies_ == 0) continue;
    comments_.check_row(table_);
    return true;
  }
  report();
  comments_.refuse(table_.path());
  return false;
}

void RowFilter::report() const {
  if (taken_ < rows_) report_where();
  const auto name_of = [&](std::size_t column) { return shown_text(table_.header()[column]); };
  if (distinct_ && distinct_->count > 0)
    note_input(table_.path(), fmt::format(R"("distinct" takes {} of {} rows; the others repeat an earlier "{}")",
                                          taken_ - distinct_->count, taken_, name_of(distinct_->column)));
  if (uncounted_.size() > 0)
    warn_of_input(table_.path(), fmt::format(R"(column "{}" has no value in {}; such a row stands for one node)",
                                             name_of(*counts_), uncounted_.text()));
  if (counts_ && nodes_ == 0)
    throw UserError(fmt::format(R"({}: the counts in "{}" add up to 0; expected at least one node)", table_.path(),
                                name_of(*counts_)));
}

void RowFilter::report_where() const {
  std::string text = fmt::format(R"("where" takes {} of {} rows)", taken_, rows_);
  for (const Wanted& wanted : wanted_)
    if (wanted.left_out > 0)
      text += fmt::format(R"(; it leaves out {} for another "{}", such as "{}")", wanted.left_out,
                          shown_text(table_.header()[wanted.column]), fmt::join(wanted.others, "\", \""));
  if (taken_ == 0) throw UserError(fmt::format("{}: {}; name a text that the column has", table_.path(), text));
  note_input(table_.path(), text);
}

}  // namespace stakemine::config
