// SPDX-License-Identifier: Apache-2.0
/// The properties of a folder that are lost if another folder takes its place.
#pragma once

namespace stakemine::platform {

/// Before Linux 5.8, this misses a bind mount of the parent's own file system.
[[nodiscard]] bool is_mount_point(const char* folder);

/// Lets only those read `folder` who may read `model`, and only its owner change it. New files in it get the group and
/// the access control list that they would get in `model`. Does nothing unless both are folders, and only as much as
/// the file system supports.
void copy_folder_access(const char* model, const char* folder);

}  // namespace stakemine::platform
