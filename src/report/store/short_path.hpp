// SPDX-License-Identifier: Apache-2.0
/// Shortens the paths in printed commands.
#pragma once

#include <filesystem>
#include <string>
#include <system_error>

namespace stakemine::report {

/// A path below the working directory becomes relative, unless it would then look like an option.
[[nodiscard]] inline std::string short_path_of(const std::filesystem::path& path) {
  std::error_code ignored;
  const std::filesystem::path relative = path.lexically_relative(std::filesystem::current_path(ignored));
  const bool is_plain = !relative.empty() && *relative.begin() != ".." && !relative.string().starts_with('-');
  return is_plain ? relative.string() : path.string();
}

}  // namespace stakemine::report
