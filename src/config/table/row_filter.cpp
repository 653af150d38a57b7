// SPDX-License-Identifier: Apache-2.0
#include "config/table/row_filter.hpp"

#include "stakemine/core/input_notes.hpp"

#include "config/table/json_table.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::config {

RowFilter::RowFilter(TableReader& table, const std::optional<Value>& where) : table_(table) {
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

bool RowFilter::next() {
  constexpr std::size_t kShownTexts = 4;
  while (table_.next()) {
    ++rows_;
    const auto failed = std::ranges::find_if_not(wanted_, [&](const Wanted& wanted) { return matches(wanted); });
    if (failed == wanted_.end()) {
      ++taken_;
      comments_.check_row(table_);
      return true;
    }
    ++failed->left_out;
    if (failed->others.size() < kShownTexts) failed->others.insert(shown_text(table_.text(failed->column)));
  }
  if (taken_ < rows_) report();
  comments_.warn(table_.path());
  return false;
}

void RowFilter::report() const {
  std::string text = fmt::format(R"("where" takes {} of {} rows)", taken_, rows_);
  for (const Wanted& wanted : wanted_)
    if (wanted.left_out > 0)
      text += fmt::format(R"(; it leaves out {} for another "{}", such as "{}")", wanted.left_out,
                          shown_text(table_.header()[wanted.column]), fmt::join(wanted.others, "\", \""));
  if (taken_ == 0) throw UserError(fmt::format("{}: {}; name a text that the column has", table_.path(), text));
  note_input(table_.path(), text);
}

}  // namespace stakemine::config
