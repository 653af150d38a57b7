// SPDX-License-Identifier: Apache-2.0
/// Writes pages from stored results: `stakemine report`.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace stakemine::report {

struct StoredPageOptions {
  /// One folder of any kind, whose report.html is written again, or the folders of several runs or of several scaling
  /// studies, which are compared.
  std::vector<std::string> folders;
  /// The file of a comparison; empty: the first free one of comparison.html, comparison-2.html, … An earlier page with
  /// the given name, such as a.html, stays as a.old-1.html.
  std::string out{};
  std::vector<std::string> command_line{};  ///< shown on a comparison
  /// Receives messages for the user, one line each; may be empty.
  std::function<void(const std::string& line)> notify{};
  bool runs_scripts = false;  ///< whether the caller goes on to run the page; it is then told of a page that stays
};

/// If the parts of a sweep ran in several processes, its tables are written too. \return the path of the page.
/// \throws UserError if a folder has no such result, or if `out` is a file of the user.
std::filesystem::path write_stored_page(const StoredPageOptions& options);

/// Makes the files of a sweep or a scaling study from the runs that its journals have so far, and returns their
/// contents by name. The folder does not change. \param notify receives warnings. \throws UserError if the folder lacks
/// the definition of such a study.
[[nodiscard]] std::map<std::string, std::string> files_from_journal(
    const std::filesystem::path& folder, const std::function<void(const std::string& line)>& notify);

/// Lines that say which files of a stored result were changed later, and whether another math library computed it.
/// \throws UserError if its manifest cannot be read.
[[nodiscard]] std::vector<std::string> notes_on_folder(const std::filesystem::path& folder);

}  // namespace stakemine::report
