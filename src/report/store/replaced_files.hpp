// SPDX-License-Identifier: Apache-2.0
/// A study that starts again removes its old files at once, and writes the new ones later. They get the old rights.
#pragma once

#include "core/platform/file_access.hpp"
#include "report/store/replacing.hpp"
#include "report/store/written_files.hpp"

#include <filesystem>
#include <map>
#include <string>

namespace stakemine::report {

class ReplacedFiles {
 public:
  /// Remembers the rights of the study's files, and of the runs that it has kept.
  ReplacedFiles(const std::filesystem::path& study, FolderKind kind) {
    remember_files(study, kind);
    for (const std::filesystem::path& run : kept_run_folders(study, kind)) {
      remember_files(run, FolderKind::run);
      remember(run);
      if (run.parent_path() != study) remember(run.parent_path());
    }
  }
  /// Gives the rights to all new files, since kept runs write theirs without this object.
  ~ReplacedFiles() {
    for (const auto& [path, access] : rights_) access.give_to(path);
  }
  ReplacedFiles(const ReplacedFiles&) = delete;
  ReplacedFiles& operator=(const ReplacedFiles&) = delete;

  /// The rights of the removed file of this name, or else of the present one.
  [[nodiscard]] platform::FileAccess access_of(const std::filesystem::path& file) const {
    const auto found = rights_.find(file);
    return found == rights_.end() ? platform::FileAccess{file} : found->second;
  }

 private:
  void remember(const std::filesystem::path& path) { rights_.try_emplace(path, path); }

  void remember_files(const std::filesystem::path& folder, FolderKind kind) {
    for (const std::string& name : WrittenFiles{folder}.names(kind)) remember(folder / name);
  }

  std::map<std::filesystem::path, platform::FileAccess> rights_;
};

}  // namespace stakemine::report
