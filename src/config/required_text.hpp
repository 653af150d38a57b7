// SPDX-License-Identifier: Apache-2.0
/// Tells users what to write for a field that is missing. The examples follow from the descriptions.
#pragma once

#include "stakemine/config/description.hpp"
#include "stakemine/config/family.hpp"

#include <string>

namespace stakemine::config {

/// The error for a missing field: its meaning, what is legal, and an example.
[[nodiscard]] std::string required_text(const Field& field, const Reader& reader);

/// Says how a member of the family is chosen: `one of "a" or "b", such as {"type": "a"}`.
[[nodiscard]] std::string choice_text(const FamilyBase& family, const Reader& reader);

}  // namespace stakemine::config
