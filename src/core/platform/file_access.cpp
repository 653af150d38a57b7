// SPDX-License-Identifier: Apache-2.0
#include "core/platform/file_access.hpp"

#include <array>

#include <fcntl.h>
#include <linux/limits.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

namespace stakemine::platform {
namespace {

constexpr const char* kAccessControlList = "system.posix_acl_access";

}  // namespace

FileAccess::FileAccess(const std::filesystem::path& model) {
  struct stat status {};
  if (::lstat(model.c_str(), &status) != 0 || (!S_ISREG(status.st_mode) && !S_ISDIR(status.st_mode))) return;
  mode_ = status.st_mode;
  group_ = status.st_gid;
  std::array<char, XATTR_SIZE_MAX> list{};
  if (const ssize_t size = ::lgetxattr(model.c_str(), kAccessControlList, list.data(), list.size()); size > 0)
    control_list_.assign(list.data(), static_cast<std::size_t>(size));
}

// This allocates no memory, so that a destructor may call it.
void FileAccess::give_to(const std::filesystem::path& path) const {
  if (mode_ == 0) return;
  const int file = ::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
  if (file < 0) return;
  struct stat status {};
  if (::fstat(file, &status) == 0 && (status.st_mode & S_IFMT) == (mode_ & S_IFMT)) {
    mode_t mode = mode_ & (S_ISDIR(mode_) ? ALLPERMS : ACCESSPERMS);
    if (status.st_gid != group_ && ::fchown(file, static_cast<uid_t>(-1), group_) != 0)
      mode &= ~mode_t{S_IRWXG} | (mode & S_IRWXO) << 3U;
    if (control_list_.empty()) {
      (void)::fremovexattr(file, kAccessControlList);
    } else {
      (void)::fsetxattr(file, kAccessControlList, control_list_.data(), control_list_.size(), 0);
    }
    (void)::fchmod(file, mode);
  }
  ::close(file);
}

}  // namespace stakemine::platform
