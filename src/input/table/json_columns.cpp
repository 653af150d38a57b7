// SPDX-License-Identifier: Apache-2.0
#include "input/table/json_columns.hpp"

#include "input/table/json_table.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::config {
namespace {

bool is_single_value(const Value& value) {
  return !value.is_array() && !value.is_object();
}

bool has_numbers_as_keys(const Value::Object& entries) {
  return std::ranges::all_of(
      entries, [](const Entry& entry) { return entry.key.find_first_not_of("0123456789") == std::string::npos; });
}

Value::Array as_values(std::vector<Value::Object> rows) {
  return {std::make_move_iterator(rows.begin()), std::make_move_iterator(rows.end())};
}

Value::Array rows_below_names(const Value::Array& names, const Value::Array& data, const Value* index) {
  const bool has_keys = index != nullptr && is_list_of_size(*index, data.size()) &&
                        std::ranges::any_of(index->array(), &Value::is_string);
  std::vector<Value::Object> rows(data.size());
  for (std::size_t row = 0; row < rows.size(); ++row) {
    if (!is_list_of_size(data[row], names.size())) return {};
    if (has_keys) rows[row].push_back({"key", index->array()[row]});
    for (std::size_t column = 0; column < names.size(); ++column)
      rows[row].push_back({text_of_value(names[column]), data[row].array()[column]});
  }
  return as_values(std::move(rows));
}

Value::Array rows_of_listed_columns(const Value::Object& columns) {
  std::vector<Value::Object> rows(columns.front().value.array().size());
  for (const Entry& column : columns) {
    if (!is_list_of_size(column.value, rows.size())) return {};
    for (std::size_t row = 0; row < rows.size(); ++row) rows[row].push_back({column.key, column.value.array()[row]});
  }
  return as_values(std::move(rows));
}

// An object of rows has the same shape. The entries are taken for columns if their cells have numbers as keys, or if
// one entry has only texts and another has only numbers.
Value::Array rows_of_keyed_columns(const Value::Object& columns) {
  const Value::Object& first = columns.front().value.object();
  bool has_texts = false, has_numbers = false;
  for (const Entry& column : columns) {
    if (!column.value.is_object()) return {};
    const Value::Object& cells = column.value.object();
    if (!std::ranges::equal(cells, first, {}, &Entry::key, &Entry::key) ||
        !std::ranges::all_of(cells, is_single_value, &Entry::value))
      return {};
    has_texts = has_texts || std::ranges::all_of(cells, &Value::is_string, &Entry::value);
    has_numbers = has_numbers || std::ranges::all_of(cells, &Value::is_number, &Entry::value);
  }
  const bool is_numbered = has_numbers_as_keys(first);
  if (first.size() < 2 || has_numbers_as_keys(columns) || (!is_numbered && (!has_texts || !has_numbers))) return {};
  std::vector<Value::Object> rows(first.size());
  for (std::size_t row = 0; row < rows.size(); ++row) {
    if (!is_numbered) rows[row].push_back({"key", first[row].key});
    for (const Entry& column : columns) rows[row].push_back({column.key, column.value.object()[row].value});
  }
  return as_values(std::move(rows));
}

}  // namespace

bool is_list_of_size(const Value& value, std::size_t size) {
  return value.is_array() && value.array().size() == size && std::ranges::all_of(value.array(), is_single_value);
}

Value::Array rows_of_columns(const Value& document) {
  if (!document.is_object() || document.object().empty()) return {};
  const Value* const names = document.find("columns");
  const Value* const data = document.find("data");
  if (names != nullptr && data != nullptr && names->is_array() && data->is_array())
    return rows_below_names(names->array(), data->array(), document.find("index"));
  const Value& first = document.object().front().value;
  if (first.is_array()) return rows_of_listed_columns(document.object());
  return first.is_object() ? rows_of_keyed_columns(document.object()) : Value::Array{};
}

}  // namespace stakemine::config
