// SPDX-License-Identifier: Apache-2.0
/// Tells the files that stakemine wrote into a result folder from those that the user has added or edited.
///
/// The manifest lists the hash of each file. A study writes its manifest after its tables, and may be killed in
/// between, so it first appends each hash to a pending list. The manifest and the page contain their own hashes.
#pragma once

#include "stakemine/core/content_hash.hpp"
#include "stakemine/report/manifest.hpp"

#include "core/platform/file_access.hpp"
#include "report/store/free_names.hpp"
#include "report/store/replacing.hpp"

#include <filesystem>
#include <functional>
#include <iosfwd>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

/// The pending list. It exists only while the manifest does not list all that a study has written.
inline constexpr const char* kPendingListName = ".stakemine-written";

/// The last line of a page. \param hash of all that comes before.
[[nodiscard]] std::string last_line_of_page(std::string_view hash);

/// The object reads the lists once, so make a new one after a write. All methods that change files throw RunError.
class WrittenFiles {
 public:
  /// \param notify is told the new name of each file of the user.
  explicit WrittenFiles(std::filesystem::path folder, NotifyUser notify = {});

  [[nodiscard]] bool is_listed(std::string_view name) const;
  /// Whether the file exists, and has a content that stakemine gave it.
  [[nodiscard]] bool is_as_written(const std::string& name) const;
  /// The present files of a result of this kind: those with its fixed names, and the listed bases of its advice.
  [[nodiscard]] std::vector<std::string> names(FolderKind kind) const;

  /// Writes a file in one step. A version of the user is moved aside, unless it equals the new one.
  NamedHash write(const std::string& name, const std::function<void(std::ostream&)>& content,
                  const platform::FileAccess& access) const;
  /// Removes a file. A version of the user is moved aside if readers would take it for a part of the result.
  void remove(const std::string& name) const;
  /// Does the same for --force, which also removes the page and the listed files if they were edited.
  void remove_by_force(const std::string& name) const;
  /// Copies the edited files of a run aside. The originals stay, so that the folder remains a run until it is replaced.
  void copy_edited_files_of_run() const;
  /// Does the same for --force, and so only for the files that the user has added.
  void copy_added_files_of_run() const;

 private:
  [[nodiscard]] bool has_old_or_damaged_manifest() const;
  void copy_if_of_user(const std::string& name) const;
  void tell_new_name(const std::string& name, const std::filesystem::path& kept) const;
  void add_to_pending_list(const std::vector<NamedHash>& files) const;
  void drop_needless_pending_list() const;

  std::filesystem::path folder_;
  NotifyUser notify_;
  Manifest manifest_;
  std::vector<NamedHash> listed_;  ///< by the manifest or the pending list
};

}  // namespace stakemine::report
