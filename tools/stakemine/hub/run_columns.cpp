// SPDX-License-Identifier: Apache-2.0
#include "stakemine/hub/run_columns.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/hub/amount.hpp"
#include "stakemine/hub/table_rows.hpp"

#include "input/text/code_points.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include <fmt/core.h>

namespace stakemine::tools::hub {
namespace {

using config::Dimension;
using config::Value;

// The words of a name, each with a _ before it.
std::string words_of(std::string_view name) {
  std::string words = config::folded_text(name);
  std::ranges::replace_if(
      words, [](char sign) { return sign == ' ' || sign == '/'; }, '_');
  return words.starts_with('_') ? words : '_' + words;
}

Column column_of_figure(const std::string& key, const std::string& unit) {
  Column column{.key = key, .has_numbers = true, .is_rounded = unit != "count", .dimension = Dimension::none};
  if (unit == "seconds") column.dimension = Dimension::duration;
  if (unit == "bytes") column.dimension = Dimension::size;
  if (unit == "share" || unit == "ratio") column.dimension = Dimension::share;
  return column;
}

// The columns that do not come from the configs.
std::optional<Column> own_column(const std::string& words) {
  if (words == "_run") return Column{"id"};
  for (const char* const key : {"id", "state", "outcome", "started", "digest", "description"})
    if (words == words_of(key)) return Column{key};
  if (words == "_rounds") return Column{.key = "rounds_configured", .has_numbers = true, .dimension = Dimension::none};
  for (const char* const key : {"miners", "seed"})
    if (words == words_of(key)) return Column{.key = key, .has_numbers = true, .dimension = Dimension::none};
  for (const char* const key : {"wall_time_s", "real_time_s"})
    if (words == words_of(key) || words + "_s" == words_of(key))
      return Column{.key = key, .has_numbers = true, .is_rounded = true, .dimension = Dimension::duration};
  const Value figures = column_figures();
  for (const auto& [key, figure] : figures.object())
    if (words == words_of(key) || words == words_of(figure.find("label")->string()))
      return column_of_figure(key, figure.find("unit")->string());
  return std::nullopt;
}

// A head of the table calls a group without a name "group 0". A section stands for its type.
bool is_end_of(const std::string& pointer, std::string words) {
  if (words.starts_with("_group_")) words.replace(0, std::string_view{"_group"}.size(), "_miners");
  const std::string whole = words_of(pointer);
  const auto ends_with_keys = [&](const std::string& end) {
    return whole.size() == pointer.size() && whole.ends_with(end) && pointer[whole.size() - end.size()] == '/';
  };
  return ends_with_keys(words) || ends_with_keys(words + "_type");
}

std::string pointer_named(const std::string& name, const RunRows& rows) {
  std::map<std::string_view, std::set<std::string_view>> values;
  for (const auto& row : rows)
    for (const auto& [pointer, value] : row->fields) values[pointer].insert(value.json);
  for (const std::string& whole : {name, name + "/type", "/" + name, "/" + name + "/type"})
    if (values.contains(whole)) return whole;
  std::vector<std::string> matches;
  for (const auto& [pointer, distinct] : values)
    if (is_end_of(std::string{pointer}, words_of(name))) matches.emplace_back(pointer);
  // Of several fields, the table shows those that differ.
  const auto is_constant = [&](const std::string& pointer) { return values[pointer].size() == 1; };
  if (!std::ranges::all_of(matches, is_constant)) std::erase_if(matches, is_constant);
  if (matches.size() == 1) return matches.front();
  if (matches.size() > 1)
    throw UserError(fmt::format("“{}” may mean {} or {}; write the whole pointer", name, matches[0], matches[1]));
  if (name.starts_with('/'))
    throw UserError(
        fmt::format("no run has a value at {}; the table has the first {} items of a list", name, kMaxListItems));
  throw UserError(fmt::format("no column is called “{}”; write _ for a space, as in round_time<5", name));
}

}  // namespace

const Value* value_in(const RunRow& row, std::string_view key) {
  if (key.starts_with('/')) {
    const auto field = std::ranges::find_if(row.fields, [&](const auto& one) { return one.first == key; });
    return field == row.fields.end() || field->second.value.is_null() ? nullptr : &field->second.value;
  }
  // The time of a run on the wall clock is real, and has a column of its own.
  const bool is_time = key == "virtual_time_s" || key == "real_time_s";
  if (is_time && (row.text("clock") == "wall") != (key == "real_time_s")) return nullptr;
  const Value* const value = row.run.find(is_time ? "virtual_time_s" : key);
  return value == nullptr || value->is_null() ? nullptr : value;
}

Column find_column(const std::string& name, const RunRows& rows) {
  if (const std::optional<Column> own = own_column(words_of(name)); own && !name.starts_with('/')) return *own;
  Column column{pointer_named(name, rows)};
  for (const auto& row : rows) {
    const Value* const value = value_in(*row, column.key);
    if (value == nullptr) continue;
    const std::optional<Amount> amount = amount_of(*value);
    (amount ? column.has_numbers : column.has_texts) = true;
    if (amount && amount->dimension != Dimension::none) column.dimension = amount->dimension;
  }
  return column;
}

}  // namespace stakemine::tools::hub
