// SPDX-License-Identifier: Apache-2.0
/// What comes with the program: families, their members and configs. `stakemine list` and `stakemine new` print it.
/// A `folder` is that of config::shipped_folder().
#pragma once

#include "stakemine/config/family.hpp"
#include "stakemine/config/shipped_configs.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

/// The families of networks and stress files. \param name empty: all. \throws UserError if no family has this name.
[[nodiscard]] std::vector<const config::FamilyBase*> families(const std::string& name = {});

/// \throws RunError if the folder is missing.
[[nodiscard]] std::vector<config::ShippedConfig> shipped_configs(const std::string& folder);

/// The text of a shipped config, with absolute paths, so that it runs from any folder.
/// \throws UserError if there is no such config, or if its data are missing.
[[nodiscard]] std::string shipped_config_text(std::string_view name, const std::string& folder);

/// "configs", "results" and the names of the families.
[[nodiscard]] std::vector<std::string> list_names();
/// The list of this name as lines for a terminal. \param name empty: all families. \throws UserError for an unknown
/// one.
[[nodiscard]] std::string list_text(const std::string& name, const std::string& folder);

}  // namespace stakemine::report
