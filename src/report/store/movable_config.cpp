// SPDX-License-Identifier: Apache-2.0
#include "report/store/movable_config.hpp"

#include "config/written_paths.hpp"
#include "core/normal_path.hpp"

#include <algorithm>
#include <functional>
#include <vector>

namespace stakemine::report {
namespace {

// Follows symbolic links, because ".." in a stored path does so too.
std::filesystem::path real_folder_of(const std::filesystem::path& folder) {
  std::error_code ignored;
  return std::filesystem::weakly_canonical(full_path(folder / "."), ignored);
}

bool lies_in_folder(const std::filesystem::path& inner, const std::filesystem::path& outer) {
  const std::filesystem::path relative = inner.lexically_relative(outer);
  return !relative.empty() && *relative.begin() != "..";
}

}  // namespace

std::string movable_config_text(const experiment::ExperimentConfig& config, const std::filesystem::path& study_folder) {
  if (study_folder.empty()) return experiment::resolved_text(config);
  const std::filesystem::path folder = real_folder_of(study_folder);
  std::vector projects{real_folder_of("."), real_folder_of("." / std::filesystem::path{config.file}.parent_path())};
  std::erase_if(projects, [&](const auto& project) { return project == "/" || !lies_in_folder(folder, project); });
  const config::WrittenPaths relative{[&](const std::filesystem::path& absolute) {
    const std::filesystem::path file = real_folder_of(absolute.parent_path()) / absolute.filename();
    if (std::ranges::none_of(projects, std::bind_front(lies_in_folder, file))) return absolute.string();
    // The Python package recognises a relative path by its first dot.
    return (lies_in_folder(file, folder) ? "./" : "") + file.lexically_relative(folder).string();
  }};
  return experiment::resolved_text(config);
}

}  // namespace stakemine::report
