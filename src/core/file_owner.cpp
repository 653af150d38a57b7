// SPDX-License-Identifier: Apache-2.0
#include "core/file_owner.hpp"

#include "stakemine/core/error.hpp"

#include <cstdlib>
#include <optional>
#include <string>

#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>

namespace stakemine {
namespace {

// Absent if no file can be created in the folder, or if the folder is on another device.
std::optional<uid_t> owner_of_new_file(const std::filesystem::path& folder, dev_t device) {
  struct stat status {};
  if (::stat(folder.c_str(), &status) != 0 || status.st_dev != device) return std::nullopt;
  std::string name = folder / ".stakemine-owner-XXXXXX";
  const int file = ::mkstemp(name.data());
  if (file < 0) return std::nullopt;
  const bool is_known = ::fstat(file, &status) == 0;
  ::close(file);
  ::unlink(name.c_str());
  return is_known ? std::optional{status.st_uid} : std::nullopt;
}

std::optional<uid_t> other_owner_of(const std::filesystem::path& path) {
  struct stat status {};
  if (::lstat(path.c_str(), &status) != 0 || status.st_uid == ::geteuid()) return std::nullopt;
  // The folder above is tried first, since another process may be checking whether this one is empty.
  std::optional<uid_t> new_file_owner =
      owner_of_new_file(path.has_parent_path() ? path.parent_path() : ".", status.st_dev);
  if (!new_file_owner && S_ISDIR(status.st_mode)) new_file_owner = owner_of_new_file(path, status.st_dev);
  return new_file_owner == status.st_uid ? std::nullopt : std::optional{status.st_uid};
}

}  // namespace

bool has_other_owner(const std::filesystem::path& path) {
  return other_owner_of(path).has_value();
}

void refuse_other_owner(const std::filesystem::path& path) {
  if (const std::optional<uid_t> owner = other_owner_of(path))
    throw UserError(
        fmt::format("{}: its owner is another user (uid {}), and stakemine changes only your own folders; work on a "
                    "copy of it, or name another --out",
                    path.string(), *owner));
}

}  // namespace stakemine
