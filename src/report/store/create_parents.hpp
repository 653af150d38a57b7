// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <vector>

namespace stakemine::report {

/// Creates the missing folders above `path`. Each is synced in the folder that contains it, so that a loss of power
/// cannot remove it with all that will be saved in it. Returns the new folders, the lowest one first. If one cannot be
/// created, removes the others. \throws RunError
[[nodiscard]] std::vector<std::filesystem::path> create_parents(const std::filesystem::path& path);

}  // namespace stakemine::report
