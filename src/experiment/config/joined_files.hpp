// SPDX-License-Identifier: Apache-2.0
/// Keeps the list of a config's input files across edits.
#pragma once

#include "stakemine/input/input_file.hpp"

#include "core/normal_path.hpp"

#include <filesystem>
#include <set>
#include <utility>
#include <vector>

namespace stakemine::experiment {

/// Returns the files of a config, and those that only the same config with edits names. A file that both name keeps its
/// name and stamp; in the edited config, its path is absolute.
[[nodiscard]] inline std::vector<config::NamedFile> joined_files(std::vector<config::NamedFile> files,
                                                                 std::vector<config::NamedFile> edited) {
  const auto path_of = [](const config::NamedFile& named) { return full_path(named.file.path); };
  std::set<std::filesystem::path> known;
  for (const config::NamedFile& named : files) known.insert(path_of(named));
  for (config::NamedFile& named : edited)
    if (known.insert(path_of(named)).second) files.push_back(std::move(named));
  return files;
}

}  // namespace stakemine::experiment
