// SPDX-License-Identifier: Apache-2.0
/// Files that a config names.
#pragma once

#include <cstdint>
#include <string>

namespace stakemine::config {

/// A field of a config that names a file. The file must exist and be readable. It is written as an absolute path, so
/// that a resolved config works from any folder.
struct InputFile {
  std::string written;  ///< as in the config, relative to the config's folder
  std::string path;     ///< what to open
};

/// Properties of a file that change when it is written. They show changes without reading the file.
struct FileStamp {
  bool is_regular = false;  ///< not a pipe or a device, of which nothing else is known
  std::uint64_t device = 0, inode = 0, bytes = 0;
  std::int64_t modified_ns = 0;

  [[nodiscard]] static FileStamp of(const std::string& file);
  [[nodiscard]] bool operator==(const FileStamp&) const = default;
};

/// A file that a config names, as it was when the config was read.
struct NamedFile {
  InputFile file;
  FileStamp stamp;
};

}  // namespace stakemine::config
