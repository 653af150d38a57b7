// SPDX-License-Identifier: Apache-2.0
/// Remembers who may use a file, so that the file which replaces it can get the same rights.
#pragma once

#include <filesystem>
#include <string>

#include <sys/types.h>

namespace stakemine::platform {

/// Holds the mode, the group and the access control list of a file or folder. Symbolic links are not followed.
class FileAccess {
 public:
  /// Remembers nothing if there is no such file or folder.
  explicit FileAccess(const std::filesystem::path& model);

  /// Does nothing unless `path` has the model's type, and only as much as the file system supports. If the group cannot
  /// be kept, the new group gets only the rights that everybody has.
  void give_to(const std::filesystem::path& path) const;

 private:
  mode_t mode_ = 0;
  gid_t group_ = 0;
  std::string control_list_;
};

}  // namespace stakemine::platform
