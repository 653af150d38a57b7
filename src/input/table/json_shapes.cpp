// SPDX-License-Identifier: Apache-2.0
#include "input/table/json_shapes.hpp"

#include "input/table/column_roles.hpp"
#include "input/table/quantity_cells.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <set>
#include <string_view>
#include <vector>

namespace stakemine::config {
namespace {

// A string may be an amount too, because blockchains write large numbers as strings.
bool is_json_amount(const Value& value) {
  return value.is_number() || (value.is_string() && measured_number(value.string()));
}

std::string joined_keys(const std::string& outer, const std::string& key) {
  return outer.empty() ? key : outer + "." + key;
}

void find_inner_tables(const std::string& name, const Value& value, JsonParts& tables) {
  const auto visit = [&](const std::string& key, const Value& inner) {
    if (name.size() + key.size() > kLongestJsonName) return;
    const std::string whole = joined_keys(name, key);
    if (has_rows(inner)) tables[whole] = &inner;
    find_inner_tables(whole, inner, tables);
  };
  if (const Value* const object = only_object_in(value)) visit("0", *object);
  if (value.is_object())
    for (const Entry& entry : value.object()) visit(entry.key, entry.value);
}

std::vector<std::string> keys_of_cells(const Value& row) {
  std::vector<std::string> keys;
  for (const Entry& entry : row.object())
    if (!entry.value.is_array() && !entry.value.is_object()) keys.push_back(entry.key);
  return keys;
}

bool has_name_key(const Value& row) {
  return usual_column_for(keys_of_cells(row), ColumnRole::name).has_value();
}

bool has_quantity_key(const Value& row) {
  using enum ColumnRole;
  const std::vector<std::string> keys = keys_of_cells(row);
  return std::ranges::any_of(std::array{stake, speed, latency, bandwidth, upload, download, task_time},
                             [&](ColumnRole role) { return column_for(keys, role).has_value(); });
}

// Examines the only object of a list. It wraps a table, or it is a single node with details such as tags or
// coordinates.
class OuterObject {
 public:
  explicit OuterObject(const Value& object)
      : object_(&object), has_name_(has_name_key(object)), has_quantity_(has_quantity_key(object)) {}

  [[nodiscard]] bool wraps(const Value& table) const {
    if (has_plain_rows(table) && (&table == object_ || entries_of(table) < 2)) return false;
    if (is_list_of_objects(table) && has_quantity_key(table.array().front())) return true;
    if (has_keyed_rows(table) && has_quantity_key(table.object().front().value)) return true;
    return !has_name_ || (table.is_array() && !has_quantity_);
  }

 private:
  const Value* object_;
  bool has_name_, has_quantity_;
};

void find_likely_tables(const std::string& name, const Value& value, const OuterObject& outer, JsonParts& tables) {
  if (name.size() > kLongestJsonName) return;
  if (JsonParts inner = likely_tables_inside(name, value); !inner.empty() && !is_single_node(value)) {
    std::erase_if(inner, [&](const auto& table) { return !outer.wraps(*table.second); });
    tables.merge(inner);
  } else if (has_rows(value) && !has_sections(value)) {
    if (outer.wraps(value)) tables[name] = &value;
  } else if (value.is_object()) {
    for (const Entry& entry : value.object())
      find_likely_tables(joined_keys(name, entry.key), entry.value, outer, tables);
  }
}

}  // namespace

bool is_json_name(const Value& value) {
  return value.is_string() && !is_json_amount(value);
}

bool is_list_of_objects(const Value& value) {
  return value.is_array() && !value.array().empty() && value.array().front().is_object();
}

bool has_keyed_rows(const Value& value) {
  return value.is_object() && value.object().size() > 1 &&
         std::ranges::all_of(value.object(), &Value::is_object, &Entry::value);
}

bool has_plain_rows(const Value& value) {
  if (value.is_object()) {
    const auto is_cell = [](const Value& cell) { return cell.is_null() || is_json_amount(cell); };
    return std::ranges::all_of(value.object(), is_cell, &Entry::value) &&
           std::ranges::any_of(value.object(), is_json_amount, &Entry::value);
  }
  if (!value.is_array() || value.array().size() < 2) return false;
  const Value::Array& items = value.array();
  if (std::ranges::all_of(items, [](const Value& item) { return item.is_array() && !item.array().empty(); }))
    return true;
  for (std::size_t i = 0; i < items.size(); i += 2)
    if (i + 1 == items.size() || !is_json_name(items[i]) || !is_json_amount(items[i + 1])) return false;
  return true;
}

bool is_list_of_amounts(const Value& value) {
  const auto is_cell = [](const Value& cell) { return cell.is_null() || is_json_amount(cell); };
  return value.is_array() && std::ranges::all_of(value.array(), is_cell) &&
         std::ranges::count_if(value.array(), is_json_amount) > 1;
}

bool has_rows(const Value& value) {
  return is_list_of_objects(value) || has_keyed_rows(value) || has_plain_rows(value) || is_list_of_amounts(value);
}

bool has_sections(const Value& value) {
  if (!has_keyed_rows(value)) return false;
  std::set<std::string_view> keys;
  for (const Entry& row : value.object())
    for (const Entry& cell : row.value.object())
      if (!keys.insert(cell.key).second) return false;
  return true;
}

bool has_keyed_links(const Value& value) {
  if (!has_keyed_rows(value)) return false;
  const std::vector<std::string> keys = keys_of_cells(value.object().front().value);
  if (!end_columns(keys)) return false;
  const bool is_matrix = value.find(keys.front()) != nullptr;  // Its keys may be "node1" and "node2".
  return !is_matrix && !has_sections(value);
}

std::size_t entries_of(const Value& part) {
  return part.is_array() ? part.array().size() : part.object().size();
}

const Value* only_object_in(const Value& list) {
  return is_list_of_objects(list) && list.array().size() == 1 ? &list.array().front() : nullptr;
}

bool is_single_node(const Value& list) {
  const Value* const object = only_object_in(list);
  return object != nullptr && has_name_key(*object) && has_quantity_key(*object);
}

bool may_be_single_node(const Value& list) {
  const Value* const object = only_object_in(list);
  return object != nullptr && (has_name_key(*object) || has_quantity_key(*object));
}

JsonParts tables_inside(const std::string& name, const Value& list) {
  JsonParts tables;
  if (list.is_array()) find_inner_tables(name, list, tables);
  return tables;
}

JsonParts likely_tables_inside(const std::string& name, const Value& list) {
  JsonParts tables;
  if (const Value* const object = only_object_in(list))
    find_likely_tables(joined_keys(name, "0"), *object, OuterObject{*object}, tables);
  const auto is_long_list = [](const auto& table) {
    return is_list_of_objects(*table.second) && entries_of(*table.second) > 1;
  };
  if (std::ranges::any_of(tables, is_long_list)) std::erase_if(tables, std::not_fn(is_long_list));
  return tables;
}

}  // namespace stakemine::config
