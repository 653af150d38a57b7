// SPDX-License-Identifier: Apache-2.0
/// The configs that come with the program. Commands accept their names instead of a file.
#pragma once

#include <string>
#include <vector>

#ifdef STAKEMINE_CONFIGS  // The CMake target defines it.
namespace stakemine::detail {
/// The configs of the package with which a user's program is built. The library reads it as a weak symbol.
[[gnu::used]] inline const char* const kConfigsOfPackage = STAKEMINE_CONFIGS;
}  // namespace stakemine::detail
#endif

namespace stakemine::config {

/// The folder with the shipped configs: share/stakemine/configs where the program is installed, or configs in the
/// source tree where it was built, or else that of the package with which it was built. Empty if there is no such
/// folder. \param program path of the program, or of a library that is installed with it.
[[nodiscard]] std::string shipped_folder(const std::string& program);

/// The file that a user means: `name` itself, or a shipped config if no file but a config has this name, such as
/// "quickstart" or "sweeps/privacy".
[[nodiscard]] std::string find_config(const std::string& name, const std::string& folder);

struct ShippedConfig {
  std::string name;         ///< as for find_config()
  std::string description;  ///< may be empty
};
/// In the order of their names, those in subfolders last.
[[nodiscard]] std::vector<ShippedConfig> list_shipped_configs(const std::string& folder);

}  // namespace stakemine::config
