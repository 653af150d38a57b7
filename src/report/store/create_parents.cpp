// SPDX-License-Identifier: Apache-2.0
#include "report/store/create_parents.hpp"

#include "stakemine/core/file_descriptor.hpp"

#include "report/store/output_file.hpp"

#include <cerrno>

#include <sys/stat.h>
#include <unistd.h>

namespace stakemine::report {

std::vector<std::filesystem::path> create_parents(const std::filesystem::path& path) {
  std::vector<std::filesystem::path> created;
  const std::filesystem::path parent = path.parent_path();
  struct stat status {};
  if (!parent.has_relative_path() || ::stat(parent.c_str(), &status) == 0) return created;
  created = create_parents(parent);
  try {
    // Another process may have created it in the meantime.
    if (::mkdir(parent.c_str(), 0777) == 0) {
      created.insert(created.begin(), parent);
    } else if (errno != EEXIST) {
      throw_errno("create", parent);
    }
    sync_directory(parent.parent_path());
  } catch (...) {
    for (const std::filesystem::path& folder : created) ::rmdir(folder.c_str());
    throw;
  }
  return created;
}

}  // namespace stakemine::report
