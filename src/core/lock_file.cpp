// SPDX-License-Identifier: Apache-2.0
#include "core/lock_file.hpp"

#include "stakemine/core/file_descriptor.hpp"
#include "stakemine/core/owned_folder.hpp"

#include <cerrno>
#include <csignal>
#include <fstream>
#include <string>

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/utsname.h>
#include <unistd.h>

namespace stakemine {
namespace {

std::string name_of_machine() {
  utsname names{};
  return ::uname(&names) == 0 ? names.nodename : "";
}

void remove_lock_of_ended_process(const std::filesystem::path& file) {
  pid_t process = 0;
  std::string machine;
  const bool is_named = std::filesystem::is_regular_file(file) && std::ifstream{file} >> process >> machine;
  const bool has_ended =
      is_named && process > 0 && machine == name_of_machine() && ::kill(process, 0) != 0 && errno == ESRCH;
  if (has_ended && ::unlink(file.c_str()) != 0 && errno != ENOENT) throw_errno("remove", file);
  if (has_ended || !path_exists(file)) return;
  throw InUseError(fmt::format(
      "{}: {} may still be writing here, and this file system has no locks that would tell; if it has ended, remove {}",
      file.parent_path().string(), is_named ? fmt::format("process {} on {:.64}", process, machine) : "another process",
      file.string()));
}

}  // namespace

bool create_lock_file(const std::filesystem::path& folder) {
  const std::filesystem::path path = folder / kLockFile;
  while (true) {
    const FileDescriptor file = FileDescriptor::try_open(path, O_WRONLY | O_CREAT | O_EXCL);
    if (file.is_open()) {
      try {
        file.write(fmt::format("{} {}\n", ::getpid(), name_of_machine()));
      } catch (...) {
        ::unlink(path.c_str());
        throw;
      }
      return true;
    }
    if (errno == ENOENT) return false;
    if (errno != EEXIST) throw_errno("create", path);
    remove_lock_of_ended_process(path);
  }
}

}  // namespace stakemine
