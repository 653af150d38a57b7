// SPDX-License-Identifier: Apache-2.0
/// A resolved document has all options of each chosen "type". They would not suit another type, which may lack them or
/// have other defaults.
#pragma once

#include "stakemine/config/forward.hpp"
#include "stakemine/input/value.hpp"

#include <string_view>

namespace stakemine::config {

/// Removes the options of the chosen types that have their default values, at every depth of the section.
/// \param kept_key names an option that stays even so.
void omit_member_defaults(const ObjectDescription& description, Value& section, std::string_view kept_key);

}  // namespace stakemine::config
