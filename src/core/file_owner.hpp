// SPDX-License-Identifier: Apache-2.0
/// Whether a file belongs to the user of this process. Some file systems give new files another owner than their
/// creator: NFS with root_squash or all_squash, and SMB or exFAT with one owner for all files.
#pragma once

#include <filesystem>

namespace stakemine {

/// Whether `path` exists, and has another owner than the files that this process creates there. A symbolic link is not
/// followed. If the owner is not the process's user, an empty file is created beside `path` for a moment.
[[nodiscard]] bool has_other_owner(const std::filesystem::path& path);

/// \throws UserError if has_other_owner(path).
void refuse_other_owner(const std::filesystem::path& path);

}  // namespace stakemine
