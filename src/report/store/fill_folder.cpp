// SPDX-License-Identifier: Apache-2.0
#include "report/store/fill_folder.hpp"

#include "stakemine/core/file_descriptor.hpp"
#include "stakemine/core/owned_folder.hpp"

#include "core/platform/file_access.hpp"
#include "report/store/output_file.hpp"
#include "report/store/replacing.hpp"
#include "report/store/unfinished_run.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <string>
#include <system_error>

#include <fcntl.h>
#include <unistd.h>

namespace stakemine::report {
namespace {

namespace fs = std::filesystem;

// People and programs take these files as signs of a finished run. They are added in this order, after all others.
constexpr std::array<std::string_view, 3> kSignsOfAResult{"report.html", "manifest.json", "summary.json"};

void remove_if_present(const fs::path& file) {
  if (::unlink(file.c_str()) != 0 && errno != ENOENT) throw_errno("remove", file);
}

// The file appears in one step. A hard link needs neither time nor room, but not every file system can make one.
void link_or_copy(const fs::path& file, const fs::path& folder) {
  const fs::path temporary = (folder / kUnfinishedMark).concat("-file"), name = folder / file.filename();
  remove_if_present(temporary);
  if (::link(file.c_str(), temporary.c_str()) != 0) {
    if (std::error_code error; !fs::copy_file(file, temporary, error)) {
      errno = error.value();
      throw_errno("write", name);
    }
    platform::FileAccess{file}.give_to(temporary);
    FileDescriptor{temporary, O_RDONLY}.sync();
  }
  if (::rename(temporary.c_str(), name.c_str()) != 0) throw_errno("name", name);
}

}  // namespace

void fill_with_run(const fs::path& folder, const fs::path& run) {
  for (const std::string& name : names_in_folder(run))
    if (is_file_of(FolderKind::run, name)) platform::FileAccess{folder / name}.give_to(run / name);
  FileDescriptor{folder / kUnfinishedMark, O_WRONLY | O_CREAT | O_NONBLOCK, "create"}.close();
  sync_directory(folder);
  remove_if_present(folder / kSignsOfAResult.back());
  sync_directory(folder);
  const auto is_sign = [](std::string_view name) { return std::ranges::count(kSignsOfAResult, name) > 0; };
  for (const std::string& name : names_in_folder(folder))
    if (is_file_of(FolderKind::run, name) && (is_sign(name) || !path_exists(run / name)))
      remove_if_present(folder / name);
  sync_directory(folder);
  for (const std::string& name : names_in_folder(run))
    if (is_file_of(FolderKind::run, name) && !is_sign(name)) link_or_copy(run / name, folder);
  for (const std::string_view name : kSignsOfAResult) {
    sync_directory(folder);
    if (path_exists(run / name)) link_or_copy(run / name, folder);
  }
  sync_directory(folder);
  remove_if_present(folder / kUnfinishedMark);
}

// A hard link would not do, because the user's code may write its file in place.
void copy_other_files(const fs::path& folder, const fs::path& run) {
  for (const std::string& name : names_in_folder(run)) {
    if (path_exists(folder / name) || is_working_folder(name) || name == OwnedFolder::kMark) continue;
    std::error_code error;
    fs::copy(run / name, folder / name, fs::copy_options::recursive | fs::copy_options::copy_symlinks, error);
    errno = error.value();
    if (error) throw_errno("write", folder / name);
  }
}

}  // namespace stakemine::report
