// SPDX-License-Identifier: Apache-2.0
/// Finds the fields of a JSON object under all their spellings.
#pragma once

#include "stakemine/config/description.hpp"

#include <string_view>

namespace stakemine::config {

/// The entry of `object` that sets the field; null if there is none. If two spellings occur, the later entry counts, so
/// that an override with one spelling replaces the value that a file has under the other.
[[nodiscard]] const Entry* entry_of(const Field& field, const Value& object);

/// Reads the entry into the struct. \param source the object with the entry.
void read_entry(const Field& field, const Entry& entry, const Value& source, void* object, Reader& reader);

/// Whether a struct accepts the key as another spelling of one of its fields.
[[nodiscard]] bool is_spelling_of_field(const ObjectDescription& description, std::string_view key);

/// Whether the resolved config has the field.
[[nodiscard]] bool is_written(const Field& field, const void* object);

/// The value of a field as JSON text.
[[nodiscard]] std::string json_of_field(const Field& field, const void* object);

}  // namespace stakemine::config
