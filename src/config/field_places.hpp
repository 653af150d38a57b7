// SPDX-License-Identifier: Apache-2.0
/// Lists the fields of a document with their places, so that a hint can say where a name belongs.
#pragma once

#include "stakemine/config/description.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

struct FieldPlace {
  std::string pointer;  ///< a list stands for its first element
  const Field* field = nullptr;
};

/// The fields of the upper levels of a document, the outer ones first. Those of all members of a family count.
[[nodiscard]] std::vector<FieldPlace> field_places(const ObjectDescription& root);

/// The keys that the field's object may have, with any member of its family.
[[nodiscard]] std::vector<std::string_view> keys_within(const Field& field);

/// The name that the field accepts for this one, which may be a synonym; empty if there is none.
[[nodiscard]] std::string choice_for(const Field& field, std::string_view name);

/// "/protocol/dispatch" gives "protocol".
[[nodiscard]] std::string_view section_of(std::string_view pointer);

/// Whether users who write in one section often mean a setting of the other. The top level, which has no name, is
/// related to all sections.
[[nodiscard]] bool are_related_sections(std::string_view written, std::string_view other);

}  // namespace stakemine::config
