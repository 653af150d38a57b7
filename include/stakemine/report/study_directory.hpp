// SPDX-License-Identifier: Apache-2.0
/// The folder of a study: the journal of its trials, and the tables and the page that are made from them. Unlike a run
/// directory, it exists during the study, so that finished trials are never lost. The other files are always complete.
#pragma once

#include "stakemine/core/audience.hpp"
#include "stakemine/core/content_hash.hpp"
#include "stakemine/core/owned_folder.hpp"
#include "stakemine/study/journal.hpp"

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <ostream>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

inline constexpr const char* kJournalName = "trials.journal";

/// Several processes may run the parts of a study at once, also on several machines. Each part has a folder of its own
/// in the folder of the study, such as `parts/3-of-16`, with its journal.
[[nodiscard]] std::filesystem::path part_folder(const std::filesystem::path& study, const study::Part& part);
/// The folders of all parts that were started, sorted by name.
[[nodiscard]] std::vector<std::filesystem::path> part_folders(const std::filesystem::path& study);
/// Whether the folder itself has a journal.
[[nodiscard]] bool has_journal(const std::filesystem::path& folder);
/// Whether it is the folder of `stakemine plan`.
[[nodiscard]] bool holds_plan(const std::filesystem::path& folder);

/// Says what to do if the folder exists already.
enum class StudyStart {
  fresh,    ///< refuse
  replace,  ///< start again if it contains a study; otherwise refuse
  resume,   ///< continue its study, or start one if there is none
};

/// The contents of files by their names.
using FileTexts = std::map<std::string, std::string>;

class ReplacedFiles;

/// While this object exists, no other process can write the same study. Reading is always possible. Not thread-safe.
class StudyDirectory {
 public:
  /// Locks the folder, and creates it if it does not exist. Does not change its content. \throws InUseError if another
  /// process writes this study, UserError if `start` does not allow the existing folder, or if it cannot be created.
  /// \param notify is told the new name of each file of the user that has to make room; may be empty.
  /// \param audience may read a new folder. An existing one keeps its mode.
  StudyDirectory(const std::filesystem::path& target, StudyStart start,
                 std::function<void(const std::string& line)> notify = {}, const Audience& audience = {});
  /// A folder that exists only in memory: its path is empty, and take_files() returns what was written.
  [[nodiscard]] static StudyDirectory in_memory();

  /// Creates or resumes the journal, and adds the records of all parts. StudyStart::replace first removes all files
  /// that stakemine wrote. \param identity hashes of the study and its input files; that of the build is added. \throws
  /// UserError if a journal belongs to another study. Trials with another version of results are not continued: their
  /// files move to a folder `old-1` in the study's folder, and set_aside() says so.
  [[nodiscard]] study::Journal open(std::vector<NamedHash> identity);
  /// After open(): a line for the user if files were moved; else empty.
  [[nodiscard]] const std::string& set_aside() const noexcept { return set_aside_; }

  /// Writes a file like write_file_atomically(). If the user has edited or added a file of this name, such as a.csv, it
  /// stays as a.old-1.csv. \return the name and hash of the new file, for the manifest.
  NamedHash write(const std::filesystem::path& name, const std::function<void(std::ostream&)>& content) const;
  /// Removes a file if it exists. A version of the user stays, as with write().
  void remove(const std::filesystem::path& name) const;

  /// Whether the folder has a file of this name.
  [[nodiscard]] bool has(const std::filesystem::path& name) const;
  /// Empty for a folder on the disk.
  [[nodiscard]] FileTexts take_files();

  [[nodiscard]] const std::filesystem::path& path() const noexcept { return folder_.path(); }

 private:
  StudyDirectory() = default;
  void set_aside_other_results(const std::string& identity);

  OwnedFolder folder_;
  StudyStart start_ = StudyStart::fresh;
  std::function<void(const std::string& line)> notify_;
  std::string set_aside_;
  std::unique_ptr<FileTexts> memory_;  ///< null for a folder on the disk
  /// Null unless open() has removed an earlier study.
  std::shared_ptr<const ReplacedFiles> replaced_;
};

/// Writes a temporary file, syncs it and renames it to `file`, so that `file` is always complete. \return its name and
/// hash. \throws UserError if `file` is a folder, pipe or device, RunError if the disk is full or fails.
/// A file that is replaced keeps its mode and group if `audience` is everybody. Otherwise, only those may read the new
/// file who belong to the audience and could read the old one.
NamedHash write_file_atomically(const std::filesystem::path& file, const std::function<void(std::ostream&)>& content,
                                const Audience& audience = {});

/// The first free one of <folder>/<name>-1, -2, …; with StudyStart::resume the last existing one.
[[nodiscard]] std::filesystem::path numbered_directory(const std::filesystem::path& folder, std::string_view name,
                                                       StudyStart start);

}  // namespace stakemine::report
