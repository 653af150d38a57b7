// SPDX-License-Identifier: Apache-2.0
/// Lets a user give any column any role. The column is renamed, so that each reader that looks for the role finds it.
#pragma once

#include "stakemine/input/value.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace stakemine::config {

/// Returns the roles that TableFormat::columns may have as its keys.
[[nodiscard]] std::vector<std::string_view> role_names();

/// Returns the names after renaming. A stated column gets the name of its role, and keeps the unit that its own name
/// has. A column that would be preferred to it for this role is called "other_N", with its number.
/// \param columns an object with legal roles and texts. \throws UserError if there is no such column.
[[nodiscard]] std::vector<std::string> with_stated_roles(const std::string& path, const std::vector<std::string>& names,
                                                         const Value& columns);

}  // namespace stakemine::config
