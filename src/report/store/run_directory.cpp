// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/run_directory.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/error.hpp"

#include "core/lock_file.hpp"
#include "core/normal_path.hpp"
#include "core/platform/folder_access.hpp"
#include "core/platform/platform.hpp"
#include "report/store/create_parents.hpp"
#include "report/store/fill_folder.hpp"
#include "report/store/free_names.hpp"
#include "report/store/output_file.hpp"
#include "report/store/replacing.hpp"
#include "report/store/unfinished_run.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <functional>
#include <new>
#include <stdexcept>
#include <string>
#include <system_error>

#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::report {
namespace {

namespace fs = std::filesystem;

bool is_run_file(std::string_view name) {
  return is_file_of(FolderKind::run, name) || name.starts_with(kUnfinishedMark) || name == kProgressFile;
}

// Returns an absolute path, which does not depend on later changes of the working directory, without a trailing slash.
fs::path path_of_target(const fs::path& path) {
  if (path.empty()) throw UserError("--out: the run directory's name is empty");
  std::error_code error;
  fs::path normal = normal_path(fs::absolute(path, error));
  if (error) throw UserError(fmt::format("{}: {}", path.string(), error.message()));
  if (!normal.has_filename()) normal = normal.parent_path();
  if (!normal.has_filename()) throw UserError(fmt::format("{}: not a name for a run directory", path.string()));
  return normal;
}

// Includes symbolic links without a target, and paths that cannot be examined.
bool is_name_taken(const fs::path& path) {
  std::error_code error;
  return fs::symlink_status(path, error).type() != fs::file_type::not_found &&
         error != std::errc::no_such_file_or_directory && error != std::errc::not_a_directory;
}

// The folder may have changed since check_target().
bool may_be_replaced(const fs::path& path) {
  const FolderKind kind = kind_of_folder(path);
  return path_exists(path) && (kind == FolderKind::run || kind == FolderKind::free);
}

// Windows does not rename a folder while a file in it is open. This also holds for its drives under WSL, and for SMB.
bool may_be_caused_by_open_file(int reason) {
  return reason == EACCES || reason == EPERM || reason == EBUSY;
}

// If both folders have a file of one name, the two change places.
void move_user_files(const fs::path& from, const fs::path& to) {
  for (const std::string& name : names_in_folder(from))
    if (name != OwnedFolder::kMark && name != kLockFile && !is_run_file(name) &&
        rename_to_free_name(from / name, to / name) == EEXIST)
      (void)platform::rename((from / name).c_str(), (to / name).c_str(), platform::Rename::exchange);
}

// Such a folder takes a result without --force.
bool is_unused_folder(const fs::path& path) {
  return may_be_replaced(path) && (kind_of_folder(path) == FolderKind::free || is_partly_filled(path));
}

bool takes_result(const fs::path& target, const fs::path& partial, Overwrite overwrite) {
  if (overwrite == Overwrite::replace ? may_be_replaced(target) : is_unused_folder(target)) return true;
  // The user has added files during the run, but the result cannot get another name outside the target.
  return partial.parent_path() == target && !is_study(kind_of_folder(target)) &&
         std::ranges::none_of(names_in_folder(target), is_run_file);
}

}  // namespace

RunDirectory::RunDirectory(const fs::path& target, const Audience& audience)
    : target_(path_of_target(target)), audience_(audience) {
  std::string reason;
  OwnedFolder::Claim claim = OwnedFolder::Claim::foreign;
  try {
    created_parents_ = create_parents(target_);
    // If the user has a folder of that name, every run to this target uses the next number.
    for (int number = 1; claim == OwnedFolder::Claim::foreign; ++number)
      claim = partial_.claim(working_folder_of(target_, fmt::format(".partial-{}", number)), audience_);
  } catch (const RunError& failure) {
    reason = failure.what();
  }
  if (claim == OwnedFolder::Claim::taken) {
    partial_.remove_files(is_run_file);  // a killed run may have left some
    audience_.close_folder(partial());
    // With a smaller audience, the target may still be too open. check_target() then copies its rights.
    if (audience_.is_everybody()) platform::copy_folder_access(target_.c_str(), partial().c_str());
    return;
  }
  for (const fs::path& parent : created_parents_) ::rmdir(parent.c_str());
  if (claim == OwnedFolder::Claim::in_use)
    throw InUseError(fmt::format("{}: another process is writing this run; wait until it ends, or name another --out",
                                 target_.string()));
  throw UserError(fmt::format("{}: the run directory cannot be written: {}", target_.string(), reason));
}

RunDirectory::RunDirectory(const fs::path& target, Overwrite overwrite, const Audience& audience)
    : RunDirectory(target, audience) {
  check_target(overwrite);
}

RunDirectory::~RunDirectory() {
  if (!partial_.is_held()) return;
  partial_.remove_files(is_run_file);
  partial_.release();
  for (const fs::path& parent : created_parents_) ::rmdir(parent.c_str());
}

void RunDirectory::check_target(Overwrite overwrite) {
  overwrite_ = overwrite;
  if (!is_name_taken(target_)) return;
  if (overwrite == Overwrite::refuse && !is_unused_folder(target_))
    throw UserError(fmt::format("{}: exists already{}", target_.string(),
                                may_be_replaced(target_) ? "; name another --out, or replace it with --force"
                                                         : ", and is not the folder of a run; name another --out"));
  check_replacement(target_, FolderKind::run);
  refuse_folder_of_other_owner(target_);
  if (::access(target_.c_str(), W_OK | X_OK) != 0)
    throw UserError(fmt::format("{}: the run directory cannot be written: {}; name another --out", target_.native(),
                                std::strerror(errno)));
  if (audience_.is_everybody()) return;
  audience_.close_folder(target_);
  platform::copy_folder_access(target_.c_str(), partial().c_str());
}

fs::path RunDirectory::publish() {
  STAKEMINE_ASSERT(partial_.is_held());
  sync_directory(partial());
  fs::path place = target_;
  if (!takes_result(target_, partial(), overwrite_) || !replace_target()) {
    const auto take_first_free_name = [&] {
      place = target_;
      for (int number = 2;; ++number) {
        if (const int reason = rename_to_free_name(partial(), place); reason != EEXIST) return reason;
        place = target_.string() + fmt::format("-{}", number);
      }
    };
    int reason = take_first_free_name();
    if (may_be_caused_by_open_file(reason)) {
      partial_.give_to_user();  // This closes the mark. No other run takes a folder without one.
      reason = take_first_free_name();
    }
    partial_.give_to_user();
    if (reason != 0)
      throw RunError(fmt::format("{}: the run directory cannot get this name ({}); the result is in {}",
                                 target_.string(), std::strerror(reason), partial().string()));
    sync_directory(place.parent_path());
  }
  return place;
}

bool RunDirectory::replace_target() {
  OwnedFolder kept;
  try {
    if (kept.adopt(target_) != OwnedFolder::Claim::taken) return false;
    audience_.close_folder(target_);  // The user may have created it during the run.
    fill_with_run(target_, partial());
  } catch (const std::exception& failure) {
    partial_.give_to_user();
    const bool lacks_memory = dynamic_cast<const std::bad_alloc*>(&failure) != nullptr;
    throw RunError(
        fmt::format("{}; the result is in {}", lacks_memory ? "out of memory" : failure.what(), partial().string()));
  }
  ::unlink((partial() / "summary.json").c_str());  // It goes first, so that a rest does not look like a result.
  move_user_files(partial(), target_);
  if (!partial_.remove_files(is_run_file)) {
    left_behind_ = partial();
    partial_.give_to_user();
  }
  partial_.release();
  return true;
}

void write_run_directory(const fs::path& target, Overwrite overwrite, const experiment::RunResult& result,
                         std::string_view resolved_config, const Manifest& manifest, const Audience& audience) {
  RunDirectory directory{target, overwrite, audience};
  directory.write(result, resolved_config, manifest);
  if (const fs::path place = directory.publish(); place != directory.target())
    throw RunError(fmt::format("{}: something else took this name during the run; the result is in {}",
                               directory.target().string(), place.string()));
}

void remove_run_directory(const fs::path& folder) {
  OwnedFolder old;
  if (!OwnedFolder::is_marked(folder) && !may_be_replaced(folder)) return;
  if (old.adopt(folder) != OwnedFolder::Claim::taken) return;
  old.remove_files(is_run_file);
  old.release();
  ::rmdir(folder.c_str());
}

}  // namespace stakemine::report
