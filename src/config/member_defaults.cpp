// SPDX-License-Identifier: Apache-2.0
#include "config/member_defaults.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/config/family.hpp"

#include "config/field_entries.hpp"
#include "input/json/json.hpp"

#include <vector>

namespace stakemine::config {
namespace {

bool repeats_default(const ObjectDescription& options, const Entry& entry) {
  const Field* const field = options.find(entry.key);
  if (field == nullptr || field->options().required || !field->present(options.defaults())) return false;
  return to_json(entry.value) == json_of_field(*field, options.defaults());
}

// NOLINTBEGIN(misc-no-recursion): descriptions are nested.

void omit_in_choice(const FamilyBase& family, Value& choice, std::string_view kept_key) {
  const Value* const type = choice.find("type");
  if (type == nullptr || !type->is_string()) return;
  const std::size_t index = family.index_of(type->string());
  if (index == family.size()) return;
  const ObjectDescription& options = *family.info(index).options;
  std::erase_if(choice.object(),
                [&](const Entry& entry) { return entry.key != kept_key && repeats_default(options, entry); });
  omit_member_defaults(options, choice, kept_key);
}

void omit_in_field(const Field& field, Value& value, std::string_view kept_key) {
  if (value.is_array()) {
    for (Value& element : value.array()) omit_in_field(field, element, kept_key);
  } else if (field.nested() != nullptr) {
    omit_member_defaults(*field.nested(), value, kept_key);
  } else if (field.family() != nullptr) {
    omit_in_choice(*field.family(), value, kept_key);
  }
}

}  // namespace

void omit_member_defaults(const ObjectDescription& description, Value& section, std::string_view kept_key) {
  if (const FamilyBase* const family = description.inline_choice().family) omit_in_choice(*family, section, kept_key);
  for (const auto& field : description.fields())
    if (Value* const value = section.find(field->name())) omit_in_field(*field, *value, kept_key);
}

// NOLINTEND(misc-no-recursion)

}  // namespace stakemine::config
