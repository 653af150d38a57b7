// SPDX-License-Identifier: Apache-2.0
/// A folder that belongs to this program and is used by one process at a time.
#pragma once

#include "stakemine/core/audience.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/file_descriptor.hpp"

#include <filesystem>
#include <functional>
#include <string_view>

namespace stakemine {

/// Another process uses the requested folder, or created it first. Nothing was changed.
class InUseError : public UserError {
 public:
  using UserError::UserError;
};

/// Whether anything exists at `path`, including a symbolic link without a target.
[[nodiscard]] bool path_exists(const std::filesystem::path& path);

/// The program marks its folders with a file, `.stakemine`. The process that uses a folder locks this file (flock). If
/// the process is killed, the folder and the mark remain, but the lock is free. A folder is foreign if it has no mark,
/// belongs to another user, or is reached through a symbolic link.
///
/// Files are removed by name, and never a folder with its content. Files of the user therefore stay, and so does the
/// folder that contains them. Not thread-safe. An object that was moved from holds no folder.
class OwnedFolder {
 public:
  static constexpr const char* kMark = ".stakemine";

  enum class Claim {
    taken,    ///< this object now holds the folder
    in_use,   ///< another process or object holds it
    foreign,  ///< this program did not create what is at the path
  };

  OwnedFolder() = default;
  ~OwnedFolder() { release(); }
  OwnedFolder(OwnedFolder&&) = default;
  OwnedFolder& operator=(OwnedFolder&& other) noexcept;

  /// Whether the folder at `path` has this program's mark, whether a process holds it or not. Changes nothing.
  [[nodiscard]] static bool is_marked(const std::filesystem::path& path);

  /// Whether `path` is a folder that contains nothing except the mark.
  [[nodiscard]] static bool is_empty(const std::filesystem::path& path);

  /// Locks a marked folder, or creates it (its parent must exist). The mark stays until the folder is removed. \throws
  /// RunError if the folder cannot be created, UserError if it exists on a file system without locks.
  /// \param audience may read a new folder. An existing one keeps its mode.
  [[nodiscard]] Claim claim(const std::filesystem::path& path, const Audience& audience = {}) {
    return claim_folder(path, Unmarked::is_foreign, audience);
  }
  /// Does the same for a folder without a mark, which the caller has recognised by its content. It has the mark only
  /// while it is held.
  [[nodiscard]] Claim adopt(const std::filesystem::path& path, const Audience& audience = {}) {
    return claim_folder(path, Unmarked::is_accepted, audience);
  }

  [[nodiscard]] bool is_held() const { return mark_.is_open(); }
  [[nodiscard]] const std::filesystem::path& path() const { return path_; }

  /// Removes the files whose names `is_ours` accepts, but no folders. \return whether only the mark is left.
  bool remove_files(const std::function<bool(std::string_view name)>& is_ours) const;
  /// Makes file creations, renames and removals in the folder durable, if the file system supports it.
  void sync() const;
  /// Removes the mark and the lock, and keeps the content: the folder now belongs to the user.
  void give_to_user() noexcept;
  /// Unlocks the folder. Removes it if it is empty and this program created it.
  void release() noexcept;

 private:
  enum class Unmarked { is_foreign, is_accepted };
  Claim claim_folder(const std::filesystem::path& path, Unmarked unmarked, const Audience& audience);

  std::filesystem::path path_;
  FileDescriptor folder_, mark_;
  bool keeps_mark_ = false;  // whether a folder with content keeps its mark after release()
  bool is_created_ = false;  // whether this program created the folder
};

}  // namespace stakemine
