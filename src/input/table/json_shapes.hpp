// SPDX-License-Identifier: Apache-2.0
/// Tells which parts of a JSON document have the shape of a table.
#pragma once

#include "input/table/json_table.hpp"

#include <cstddef>
#include <string>

namespace stakemine::config {

/// Returns whether the value is a text that is no number.
[[nodiscard]] bool is_json_name(const Value& value);

[[nodiscard]] bool is_list_of_objects(const Value& value);
/// Returns whether the value is an object of several objects.
[[nodiscard]] bool has_keyed_rows(const Value& value);
/// Returns whether the value is {"a": 5, "b": 3}, ["a", 5, "b", 3], or a list of lists.
[[nodiscard]] bool has_plain_rows(const Value& value);
[[nodiscard]] bool is_list_of_amounts(const Value& value);
/// Returns whether the value has one of these four shapes.
[[nodiscard]] bool has_rows(const Value& value);
/// Returns whether the value is an object of sections, such as "meta" and "data". Unlike rows, sections have no key in
/// common.
[[nodiscard]] bool has_sections(const Value& value);
/// Returns whether each key of an object has a link with two ends, such as "from" and "to".
[[nodiscard]] bool has_keyed_links(const Value& value);
/// Returns the size of a list or an object.
[[nodiscard]] std::size_t entries_of(const Value& part);

/// The keys that lead to a part or a cell may have at most this many bytes.
inline constexpr std::size_t kLongestJsonName = 500;

/// Returns the object of a list that has nothing else, or null for any other value.
[[nodiscard]] const Value* only_object_in(const Value& list);
/// Returns whether that object has both a name and a quantity, such as a stake.
[[nodiscard]] bool is_single_node(const Value& list);
/// Returns whether it has at least one of the two.
[[nodiscard]] bool may_be_single_node(const Value& list);
/// Returns the tables inside a list of one object, at any depth, with names such as "result.0.validators".
[[nodiscard]] JsonParts tables_inside(const std::string& name, const Value& list);
/// Returns those of the tables inside that may be meant instead of the list itself. Lists of several objects exclude
/// the others.
[[nodiscard]] JsonParts likely_tables_inside(const std::string& name, const Value& list);

}  // namespace stakemine::config
