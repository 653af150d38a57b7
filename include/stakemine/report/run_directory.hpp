// SPDX-License-Identifier: Apache-2.0
/// The folder with the results of a run: config.json (resolved), manifest.json, summary.json, rounds.csv, miners.csv,
/// report.html, and results.csv if the task produces a table. All files are written to a folder `<name>.partial-<k>`
/// beside it, and published as the last step. A run directory with a summary.json is therefore always complete.
#pragma once

#include "stakemine/core/audience.hpp"
#include "stakemine/core/owned_folder.hpp"
#include "stakemine/experiment/result.hpp"
#include "stakemine/report/manifest.hpp"

#include <filesystem>
#include <string_view>
#include <vector>

namespace stakemine::report {

/// Says what to do if the run directory exists already.
enum class Overwrite { refuse, replace };

/// Creates a run directory. Construct this object before the run, so that mistakes are found early, and call write()
/// and publish() after it. While it exists, no other process can write a run to the same target. If publish() was not
/// called, the destructor removes everything. A killed process leaves its partial folder, which the next run to the
/// same target reuses. Files that stakemine does not write are never removed. Not thread-safe.
class RunDirectory {
 public:
  /// Creates the partial folder and its missing parents. Call check_target() next. \throws InUseError if another
  /// process writes a run to this target, UserError if the folder cannot be created.
  /// \param audience may read the partial folder and the target.
  explicit RunDirectory(const std::filesystem::path& target, const Audience& audience = {});
  /// Also calls check_target().
  RunDirectory(const std::filesystem::path& target, Overwrite overwrite, const Audience& audience = {});
  ~RunDirectory();
  RunDirectory(const RunDirectory&) = delete;
  RunDirectory& operator=(const RunDirectory&) = delete;

  /// \throws UserError if the target exists, unless it is an empty folder or, with Overwrite::replace, a run.
  /// An accepted target is closed to all but the audience.
  void check_target(Overwrite overwrite);

  /// The folder with the files until publish(). Callers may add files of their own, such as a trace.
  [[nodiscard]] const std::filesystem::path& partial() const noexcept { return partial_.path(); }
  [[nodiscard]] const std::filesystem::path& target() const noexcept { return target_; }

  /// Writes the files. \param resolved_config the config as JSON text, written as it is.
  /// \throws RunError if the disk is full or fails.
  void write(const experiment::RunResult& result, std::string_view resolved_config, const Manifest& manifest);

  /// Syncs the partial folder and renames it to the target. A target that exists is kept, with its mode, its group and
  /// the files that stakemine did not write: it receives the new files one by one, summary.json last.
  /// \return the path of the run directory: the target, or the first free one of `<target>-2`, `<target>-3`, … if
  /// something else took its name during the run. \throws RunError if a step fails; the result then stays in the
  /// partial folder, which the message names.
  std::filesystem::path publish();
  /// After publish(): the folder with those files of the user that could not get their names in the run directory.
  /// Empty if there are none.
  [[nodiscard]] const std::filesystem::path& left_behind() const noexcept { return left_behind_; }

 private:
  bool replace_target();

  std::filesystem::path target_;
  Audience audience_;
  std::vector<std::filesystem::path> created_parents_;  // deepest first
  OwnedFolder partial_;
  Overwrite overwrite_ = Overwrite::refuse;
  std::filesystem::path left_behind_;
};

/// Creates, writes and publishes a run directory. \throws the errors of these steps, and RunError if something else
/// took the target's name.
void write_run_directory(const std::filesystem::path& target, Overwrite overwrite, const experiment::RunResult& result,
                         std::string_view resolved_config, const Manifest& manifest, const Audience& audience = {});

/// Removes the files of a complete or unfinished run, and the folder if it is empty then.
void remove_run_directory(const std::filesystem::path& folder);

}  // namespace stakemine::report
