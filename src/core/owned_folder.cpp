// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/owned_folder.hpp"

#include "core/file_owner.hpp"
#include "core/lock_file.hpp"
#include "core/write_error.hpp"

#include <cerrno>
#include <system_error>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

namespace stakemine {
namespace {

namespace fs = std::filesystem;

// A folder and the mark in it cannot be created or removed in one step. The sticky bit therefore marks an empty folder:
// this program's mkdir(2) sets it, while the mkdir command of a user does not.
constexpr mode_t kCreationFlag = S_ISVTX;

FileDescriptor open_folder(const fs::path& path) {
  return FileDescriptor::try_open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
}

struct stat status_of(const FileDescriptor& file) {
  struct stat status {};
  (void)::fstat(file.number(), &status);
  return status;
}

// Whether the name still refers to the open file.
bool is_named(int folder, const char* name, const FileDescriptor& file) {
  struct stat named {};
  if (::fstatat(folder, name, &named, AT_SYMLINK_NOFOLLOW) != 0) return false;
  const struct stat opened = status_of(file);
  return named.st_dev == opened.st_dev && named.st_ino == opened.st_ino;
}

void sync_folder(const FileDescriptor& folder) {
  // Some file systems cannot sync a folder and report these errors.
  if (::fsync(folder.number()) != 0 && errno != EINVAL && errno != ENOTSUP) throw_write_error("sync", folder.path());
}

void clear_sticky_bit(const FileDescriptor& folder) {
  (void)::fchmod(folder.number(), status_of(folder).st_mode & 07777 & ~kCreationFlag);
}

bool is_mark_or_lock(const fs::path& name) {
  return name == OwnedFolder::kMark || name == kLockFile;
}

}  // namespace

bool path_exists(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::exists(std::filesystem::symlink_status(path, ignored));
}

OwnedFolder& OwnedFolder::operator=(OwnedFolder&& other) noexcept {
  release();
  path_ = std::move(other.path_);
  folder_ = std::move(other.folder_);
  mark_ = std::move(other.mark_);
  keeps_mark_ = other.keeps_mark_;
  is_created_ = other.is_created_;
  return *this;
}

bool OwnedFolder::is_empty(const fs::path& path) {
  std::error_code error;
  for (fs::directory_iterator entry{path, error}, end; !error && entry != end; entry.increment(error))
    if (!is_mark_or_lock(entry->path().filename())) return false;
  return !error;
}

bool OwnedFolder::is_marked(const fs::path& path) {
  const FileDescriptor folder = open_folder(path);
  if (!folder.is_open() || has_other_owner(path)) return false;
  bool is_empty = true;
  std::error_code error;
  for (fs::directory_iterator entry{path, error}, end; !error && entry != end; entry.increment(error)) {
    if (entry->path().filename() == kMark) return true;
    is_empty = false;
  }
  return is_empty && !error && (status_of(folder).st_mode & kCreationFlag) != 0;
}

OwnedFolder::Claim OwnedFolder::claim_folder(const fs::path& path, Unmarked unmarked, const Audience& audience) {
  release();
  const mode_t mode = audience.mode_for_new(path, 0777);
  while (true) {  // tries again if another process removes or replaces the folder at the same time
    const bool made = ::mkdir(path.c_str(), unmarked == Unmarked::is_foreign ? mode | kCreationFlag : mode) == 0;
    if (!made && errno != EEXIST) throw_errno("create", path);
    FileDescriptor folder = open_folder(path);
    if (!folder.is_open() && errno == ENOENT) continue;
    if (!folder.is_open()) return Claim::foreign;
    if (!made && !is_marked(path)) {
      if (!is_named(AT_FDCWD, path.c_str(), folder)) continue;
      if (unmarked == Unmarked::is_foreign || has_other_owner(path)) return Claim::foreign;
    }
    FileDescriptor mark = FileDescriptor::try_open(path / kMark, O_RDWR | O_CREAT | O_NONBLOCK);
    if (!mark.is_open()) {
      if (errno == ENOENT) continue;
      const int reason = errno;
      if (made) ::rmdir(path.c_str());
      errno = reason;
      throw_errno("create", path / kMark);
    }
    const bool has_lock = mark.try_lock();
    if (!has_lock) {
      if (errno == EWOULDBLOCK) return Claim::in_use;
      if (!create_lock_file(path)) continue;
    }
    // The lock has no effect if the folder or the mark was removed or replaced in the meantime.
    if (!is_named(AT_FDCWD, path.c_str(), folder) || !is_named(folder.number(), kMark, mark)) {
      if (!has_lock) ::unlink((path / kLockFile).c_str());
      continue;
    }

    path_ = path;
    folder_ = std::move(folder);
    mark_ = std::move(mark);
    keeps_mark_ = unmarked == Unmarked::is_foreign;
    is_created_ = made || keeps_mark_;  // An adopted folder may have the sticky bit from its user, and keeps it.
    // Otherwise, a loss of power could remove the folder with all that will be saved in it.
    const fs::path above = path.has_parent_path() ? path.parent_path() : ".";
    if (const auto parent = FileDescriptor::try_open(above, O_RDONLY | O_DIRECTORY); parent.is_open())
      sync_folder(parent);
    if (status_of(mark_).st_size == 0)
      mark_.write(
          fmt::format("stakemine works in this folder, {}, and removes its own files from it when it is done.\n",
                      path.filename().string()));
    return Claim::taken;
  }
}

bool OwnedFolder::remove_files(const std::function<bool(std::string_view name)>& is_ours) const {
  std::vector<fs::path> ours;
  bool is_all = true;
  std::error_code error;
  for (fs::directory_iterator entry{path_, error}, end; !error && entry != end; entry.increment(error)) {
    const std::string name = entry->path().filename().string();
    if (is_mark_or_lock(name)) continue;
    if (is_ours(name)) {
      ours.push_back(entry->path());
    } else {
      is_all = false;
    }
  }
  for (const fs::path& file : ours) is_all = ::unlink(file.c_str()) == 0 && is_all;
  return is_all && !error;
}

void OwnedFolder::sync() const {
  sync_folder(folder_);
}

void OwnedFolder::give_to_user() noexcept {
  if (!is_held()) return;
  clear_sticky_bit(folder_);
  ::unlinkat(folder_.number(), kMark, 0);
  ::unlinkat(folder_.number(), kLockFile, 0);
  folder_ = FileDescriptor{};
  mark_ = FileDescriptor{};
}

void OwnedFolder::release() noexcept {
  if (!is_held()) return;
  const bool removes_folder = is_created_ && is_empty(path_);
  if (removes_folder || !keeps_mark_) ::unlinkat(folder_.number(), kMark, 0);
  ::unlinkat(folder_.number(), kLockFile, 0);
  folder_ = FileDescriptor{};
  mark_ = FileDescriptor{};
  // NFS keeps a removed file under another name until it is closed, so the folder is not empty earlier.
  if (removes_folder) ::rmdir(path_.c_str());
}

}  // namespace stakemine
