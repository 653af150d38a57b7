// SPDX-License-Identifier: Apache-2.0
/// Locks a folder on a file system without flock, such as Lustre with `noflock`. The lock is a file that names the
/// machine and the process of its holder. It outlives a killed process, so the next one must judge it.
#pragma once

#include <filesystem>

namespace stakemine {

inline constexpr const char* kLockFile = ".stakemine-lock";

/// Creates the lock file, and replaces that of an ended process of this machine. To unlock, remove the file.
/// \return false if the folder is gone. \throws InUseError if the holder may be alive, RunError if the disk fails.
[[nodiscard]] bool create_lock_file(const std::filesystem::path& folder);

}  // namespace stakemine
