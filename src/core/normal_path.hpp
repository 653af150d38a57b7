// SPDX-License-Identifier: Apache-2.0
/// Removes `.` and `..` from a path, so that it still names the same file.
#pragma once

#include <filesystem>

namespace stakemine {

/// Like lexically_normal(), but `link/..` is the folder above the target of the symbolic link, as it is for the system.
/// Other links stay in the path, which need not exist.
[[nodiscard]] std::filesystem::path normal_path(const std::filesystem::path& path);

/// Makes the path absolute, and then normal.
[[nodiscard]] std::filesystem::path full_path(const std::filesystem::path& path);

}  // namespace stakemine
