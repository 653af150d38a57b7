// SPDX-License-Identifier: Apache-2.0
#include "core/normal_path.hpp"

#include <system_error>

namespace stakemine {

std::filesystem::path normal_path(const std::filesystem::path& path) {
  std::filesystem::path normal;
  for (const std::filesystem::path& name : path) {
    const std::filesystem::path before = normal.has_filename() ? normal : normal.parent_path();
    if (std::error_code error; name == ".." && std::filesystem::is_symlink(before, error)) {
      normal = std::filesystem::canonical(before, error);
      if (error) return path;  // The link leads nowhere, so any use of the path fails.
    }
    normal = (normal / name).lexically_normal();
  }
  return normal;
}

std::filesystem::path full_path(const std::filesystem::path& path) {
  return normal_path(std::filesystem::absolute(path));
}

}  // namespace stakemine
