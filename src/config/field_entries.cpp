// SPDX-License-Identifier: Apache-2.0
#include "config/field_entries.hpp"

#include "config/spellings.hpp"
#include "input/json/json.hpp"

#include <algorithm>
#include <string>

#include <fmt/core.h>

namespace stakemine::config {

std::string json_of_field(const Field& field, const void* object) {
  ValueBuilder builder;
  field.write(object, builder);
  return to_json(builder.take());
}

const Entry* entry_of(const Field& field, const Value& object) {
  const Entry* found = nullptr;
  if (!object.is_object()) return found;
  for (const Entry& entry : object.object())
    if (entry.key == field.name() || is_other_spelling(entry.key, field.name())) found = &entry;
  return found;
}

void read_entry(const Field& field, const Entry& entry, const Value& source, void* object, Reader& reader) {
  // The values of overrides have no line.
  for (const Entry& other : source.object())
    if (&other != &entry && entry.value.line != 0 && is_other_spelling(other.key, entry.key))
      reader.error_at(other.key, other.value, fmt::format("means the same as \"{}\"; keep one of the two", entry.key));
  // Errors and hints use the field's own spelling.
  const auto step = reader.enter(field.name());
  // A section that may be left out is switched on with its defaults, or off.
  if (entry.value.is_bool() && field.nested() != nullptr && !field.streamable() && !field.present(object)) {
    Value defaults = Value::make_object();
    defaults.line = entry.value.line;
    if (entry.value.boolean()) field.read(object, defaults, reader);
    return;
  }
  field.read(object, entry.value, reader);
}

bool is_spelling_of_field(const ObjectDescription& description, std::string_view key) {
  return std::ranges::any_of(description.fields(),
                             [&](const auto& field) { return is_other_spelling(key, field->name()); });
}

bool is_written(const Field& field, const void* object) {
  const auto is_assumed = field.options().is_assumed;
  return field.present(object) && (is_assumed == nullptr || !is_assumed(object));
}

}  // namespace stakemine::config
