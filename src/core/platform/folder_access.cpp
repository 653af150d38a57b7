// SPDX-License-Identifier: Apache-2.0
#include "core/platform/folder_access.hpp"

#include "stakemine/core/file_descriptor.hpp"

#include <string>

#include <fcntl.h>
#include <linux/limits.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

namespace stakemine::platform {
namespace {

void copy_extended_attribute(const char* from, int to, const char* name) {
  std::string value(XATTR_SIZE_MAX, '\0');
  if (const ssize_t size = ::lgetxattr(from, name, value.data(), value.size()); size > 0) {
    (void)::fsetxattr(to, name, value.data(), static_cast<std::size_t>(size), 0);
  } else {
    (void)::fremovexattr(to, name);
  }
}

}  // namespace

bool is_mount_point(const char* folder) {
  constexpr unsigned kMountRoot = 0x2000;  // STATX_ATTR_MOUNT_ROOT, which older headers lack
  struct statx status {};
  struct statx parent {};
  if (::statx(AT_FDCWD, folder, 0, 0, &status) != 0 ||
      ::statx(AT_FDCWD, (std::string{folder} + "/..").c_str(), 0, 0, &parent) != 0)
    return false;
  return (status.stx_attributes & kMountRoot) != 0 || status.stx_dev_major != parent.stx_dev_major ||
         status.stx_dev_minor != parent.stx_dev_minor;
}

void copy_folder_access(const char* model, const char* folder) {
  struct stat wanted {};
  if (::lstat(model, &wanted) != 0 || !S_ISDIR(wanted.st_mode)) return;
  const FileDescriptor opened = FileDescriptor::try_open(folder, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
  struct stat before {};
  if (::fstat(opened.number(), &before) != 0) return;
  for (const char* name : {"system.posix_acl_access", "system.posix_acl_default"})
    copy_extended_attribute(model, opened.number(), name);
  mode_t copied = S_IROTH | S_IXOTH;
  // Another group than that of the model gets no rights.
  if (::fchown(opened.number(), static_cast<uid_t>(-1), wanted.st_gid) == 0) copied |= S_ISGID | S_IRGRP | S_IXGRP;
  (void)::fchmod(opened.number(), S_IRWXU | (wanted.st_mode & copied) | (before.st_mode & S_ISVTX));
}

}  // namespace stakemine::platform
