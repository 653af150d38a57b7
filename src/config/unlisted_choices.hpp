// SPDX-License-Identifier: Apache-2.0
/// Keeps the members that are in no table while their config is written and read again. Their names would not find
/// them, and their options may hold what JSON cannot, such as a Python function.
#pragma once

#include "stakemine/config/description.hpp"

#include <memory>
#include <string>
#include <string_view>

namespace stakemine::config {

/// Finds all such choices in a described struct, at any depth.
[[nodiscard]] UnlistedChoices unlisted_choices(const ObjectDescription& description, const void* object);

/// The same for the choices of all members that are not built in, whether a table lists them or not.
[[nodiscard]] UnlistedChoices users_choices(const ObjectDescription& description, const void* object);

/// The choice that a name means at a place: the one that was there, or else, if the family's table lacks the name, the
/// first one that has it. Null if there is none.
[[nodiscard]] const UnlistedChoice* find_unlisted(const UnlistedChoices& choices, const std::string& pointer,
                                                  const FamilyBase& family, std::string_view name);

/// The options of a choice, with the fields that `source` has changed. All else stays as it is.
[[nodiscard]] std::shared_ptr<const void> read_changed_options(const UnlistedChoice& choice, const Value& source,
                                                               Reader& reader);

}  // namespace stakemine::config
