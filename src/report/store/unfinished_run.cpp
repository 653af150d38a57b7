// SPDX-License-Identifier: Apache-2.0
#include "report/store/unfinished_run.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/owned_folder.hpp"

#include "core/normal_path.hpp"
#include "core/platform/folder_access.hpp"
#include "experiment/run/checkpoints.hpp"

#include <string>
#include <system_error>

#include <unistd.h>

namespace stakemine::report {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kInnerName = "stakemine-run";

// Working folders that exist decide first, because a volume is a mount point only in its container.
bool has_working_folders_inside(const fs::path& target) {
  if (std::error_code ignored; !fs::is_directory(fs::symlink_status(target, ignored))) return false;
  const std::string inner = target / kInnerName;
  if (path_exists(inner + ".checkpoints") || path_exists(inner + ".partial-1")) return true;
  if (path_exists(target.string() + ".checkpoints")) return false;
  return platform::is_mount_point(target.c_str()) || ::access((target / "..").c_str(), W_OK) != 0;
}

}  // namespace

fs::path working_folder_of(const fs::path& target, std::string_view ending) {
  fs::path name = normal_path(target);
  if (!name.has_filename()) name = name.parent_path();
  if (std::error_code ignored; name.filename() == "." || name.filename() == "..")
    name = normal_path(fs::absolute(name, ignored)).parent_path();  // The normal form ends with a slash.
  if (has_working_folders_inside(name)) name /= kInnerName;
  return name += ending;
}

bool is_working_folder(std::string_view name) {
  if (!name.starts_with(kInnerName)) return false;
  name.remove_prefix(kInnerName.size());
  return name == ".checkpoints" || name.starts_with(".partial-") || name.starts_with(".old-");
}

fs::path checkpoints_of(const fs::path& target) {
  return working_folder_of(target, ".checkpoints");
}

bool is_partly_filled(const fs::path& target) {
  return path_exists(target / kUnfinishedMark) && !path_exists(target / "summary.json");
}

void refuse_unfinished_run(const fs::path& target) {
  if (is_partly_filled(target) ||
      (!path_exists(target / "config.json") && experiment::Checkpoints::exist_in(checkpoints_of(target))))
    throw UserError(target.string() +
                    ": this run is unfinished and has no results yet; if it is not running, repeat its command with "
                    "--resume");
}

}  // namespace stakemine::report
