// SPDX-License-Identifier: Apache-2.0
/// Finds the fields of a JSON object under today's names and under those of earlier releases.
#pragma once

#include "stakemine/config/description.hpp"

#include <string_view>

namespace stakemine::config {

/// The entry of `object` that sets the field; null if there is none. If both names occur, the later entry counts, so
/// that an override with one name replaces the value that a file has under the other.
[[nodiscard]] const Entry* entry_of(const Field& field, const Value& object);

/// Reads the entry into the struct, and translates the texts of an old name. \param source the object with the entry.
void read_entry(const Field& field, const Entry& entry, const Value& source, void* object, Reader& reader);

/// Whether a struct accepts the key only for configs of an earlier release, or as another spelling.
[[nodiscard]] bool is_old_key(const ObjectDescription& description, std::string_view key);

/// Whether the resolved config has the field.
[[nodiscard]] bool is_written(const ObjectDescription& description, const Field& field, const void* object);

/// The value of a field as JSON text.
[[nodiscard]] std::string json_of_field(const Field& field, const void* object);

}  // namespace stakemine::config
