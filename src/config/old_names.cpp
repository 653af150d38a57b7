// SPDX-License-Identifier: Apache-2.0
#include "config/old_names.hpp"

#include "stakemine/config/json.hpp"

#include "config/spellings.hpp"

#include <algorithm>
#include <string>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

bool has_old_key(const Field& field, std::string_view key) {
  return !key.empty() && key == field.options().old_name.key;
}

void translate_texts(Value& value, const OldName& old_name) {
  if (value.is_array())
    for (Value& element : value.array()) translate_texts(element, old_name);
  for (const auto& [old_text, text] : old_name.values) {
    if (!value.is_string() || value.string() != old_text) continue;
    const auto line = value.line;
    value = Value{text};
    value.line = line;
    return;
  }
}

}  // namespace

std::string json_of_field(const Field& field, const void* object) {
  ValueBuilder builder;
  field.write(object, builder);
  return to_json(builder.take());
}

const Entry* entry_of(const Field& field, const Value& object) {
  const Entry* found = nullptr;
  if (!object.is_object()) return found;
  for (const Entry& entry : object.object())
    if (entry.key == field.name() || has_old_key(field, entry.key) || is_other_spelling(entry.key, field.name()))
      found = &entry;
  return found;
}

void read_entry(const Field& field, const Entry& entry, const Value& source, void* object, Reader& reader) {
  const OldName& old_name = field.options().old_name;
  // The values of overrides have no line.
  if (const Value* old = old_name.key.empty() ? nullptr : source.find(old_name.key);
      old != nullptr && source.find(field.name()) != nullptr && entry.value.line != 0)
    reader.error_at(old_name.key, *old, fmt::format("is the old name of \"{}\"; keep one of the two", field.name()));
  for (const Entry& other : source.object())
    if (&other != &entry && entry.value.line != 0 && is_other_spelling(other.key, entry.key))
      reader.error_at(other.key, other.value, fmt::format("means the same as \"{}\"; keep one of the two", entry.key));
  // Errors and hints use the field's own spelling.
  const bool is_old = has_old_key(field, entry.key);
  const auto step = reader.enter(is_old ? entry.key : field.name());
  // A section that may be left out is switched on with its defaults, or off.
  if (entry.value.is_bool() && field.nested() != nullptr && !field.streamable() && !field.present(object)) {
    Value defaults = Value::make_object();
    defaults.line = entry.value.line;
    if (entry.value.boolean()) field.read(object, defaults, reader);
    return;
  }
  if (!is_old) {
    field.read(object, entry.value, reader);
    return;
  }
  Value translated = entry.value;
  translate_texts(translated, old_name);
  field.read(object, translated, reader);
}

bool is_old_key(const ObjectDescription& description, std::string_view key) {
  return std::ranges::any_of(description.fields(), [&](const auto& field) {
    return has_old_key(*field, key) || is_other_spelling(key, field->name()) ||
           (field->options().is_deprecated && field->name() == key);
  });
}

bool is_written(const ObjectDescription& description, const Field& field, const void* object) {
  if (!field.present(object)) return false;
  if (const auto is_assumed = field.options().is_assumed; is_assumed != nullptr && is_assumed(object)) return false;
  return !field.options().is_deprecated || !field.present(description.defaults()) ||
         json_of_field(field, object) != json_of_field(field, description.defaults());
}

}  // namespace stakemine::config
