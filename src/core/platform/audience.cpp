// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/audience.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/file_descriptor.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <system_error>
#include <vector>

#include <fcntl.h>
#include <fmt/core.h>
#include <linux/limits.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

namespace stakemine {
namespace {

constexpr const char* kOwnControlList = "system.posix_acl_access";
constexpr const char* kInheritedControlList = "system.posix_acl_default";

// Returns no entries if the mode alone decides.
std::vector<posix_acl_xattr_entry> control_list_of(const std::filesystem::path& path) {
  constexpr std::size_t kHeaderBytes = sizeof(posix_acl_xattr_header);
  std::vector<char> bytes(XATTR_SIZE_MAX);
  const ssize_t size = ::getxattr(path.c_str(), kOwnControlList, bytes.data(), bytes.size());
  if (size <= static_cast<ssize_t>(kHeaderBytes)) return {};
  const std::size_t count = (static_cast<std::size_t>(size) - kHeaderBytes) / sizeof(posix_acl_xattr_entry);
  std::vector<posix_acl_xattr_entry> entries(count);
  std::memcpy(entries.data(), &bytes[kHeaderBytes], count * sizeof(posix_acl_xattr_entry));
  return entries;
}

}  // namespace

// `right` is S_IROTH or S_IXOTH. An access control list has the same bits.
Audience Audience::with_right(const std::filesystem::path& path, unsigned right) {
  struct stat status {};
  if (::stat(path.c_str(), &status) != 0) return Audience{Kind::nobody};
  const bool group_has_right = (status.st_mode & (right << 3U)) != 0;
  const auto lacks_right = [right](const posix_acl_xattr_entry& entry) {
    return entry.e_tag != ACL_USER_OBJ && entry.e_tag != ACL_OTHER && (entry.e_perm & right) == 0;
  };
  if (!group_has_right || std::ranges::any_of(control_list_of(path), lacks_right)) return Audience{Kind::nobody};
  if ((status.st_mode & right) == 0) return Audience{Kind::group, status.st_gid};
  return {};
}

Audience Audience::of(const std::filesystem::path& source) {
  std::error_code error;
  std::filesystem::path path = std::filesystem::canonical(source, error);
  const bool is_folder = std::filesystem::is_directory(path, error);
  if (!is_folder && !std::filesystem::is_regular_file(path, error)) return Audience{Kind::nobody};
  Audience audience = with_right(path, is_folder ? S_IXOTH : S_IROTH);
  while (path.has_relative_path()) {
    path = path.parent_path();
    audience.narrow_to(with_right(path, S_IXOTH));
  }
  return audience;
}

void Audience::narrow_to(const Audience& other) {
  if (other.is_everybody()) return;
  if (is_everybody()) {
    *this = other;
  } else if (other.kind_ == Kind::nobody || other.group_ != group_) {
    kind_ = Kind::nobody;
  }
}

// With an access control list, the bits of the group also admit the users that the list names.
unsigned Audience::without_others(unsigned mode, unsigned group, bool has_control_list) const {
  const bool admits_group = kind_ == Kind::group && group == group_ && !has_control_list;
  const unsigned removed = admits_group ? S_IRWXO : S_IRWXO | S_IRWXG;
  return mode & ~removed;
}

unsigned Audience::mode_for_new(const std::filesystem::path& path, unsigned mode) const {
  if (is_everybody()) return mode;
  const std::filesystem::path parent = path.has_parent_path() ? path.parent_path() : ".";
  struct stat status {};
  const bool inherits_group = ::stat(parent.c_str(), &status) == 0 && (status.st_mode & S_ISGID) != 0;
  const bool inherits_list = ::getxattr(parent.c_str(), kInheritedControlList, nullptr, 0) > 0;
  return without_others(mode, inherits_group ? status.st_gid : ::getegid(), inherits_list);
}

void Audience::close_folder(const std::filesystem::path& folder) const {
  if (is_everybody()) return;
  const FileDescriptor opened = FileDescriptor::try_open(folder, O_RDONLY | O_DIRECTORY);
  if (opened.is_open()) close_file(opened.number(), folder);
}

void Audience::close_file(int descriptor, const std::filesystem::path& name) const {
  struct stat status {};
  if (is_everybody() || ::fstat(descriptor, &status) != 0) return;
  if (!S_ISREG(status.st_mode) && !S_ISDIR(status.st_mode)) return;
  const unsigned mode = status.st_mode & ALLPERMS;
  const bool has_list = ::fgetxattr(descriptor, kOwnControlList, nullptr, 0) > 0;
  const unsigned closed = without_others(mode, status.st_gid, has_list);
  if (closed == mode || ::fchmod(descriptor, closed) == 0) return;
  throw UserError(
      fmt::format("{}: the data are private, but this cannot be closed to other users ({}); write to another place",
                  name.string(), std::strerror(errno)));
}

}  // namespace stakemine
