// SPDX-License-Identifier: Apache-2.0
/// Keeps the user's folders off a page.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::report {

/// Returns the position of the quote that ends the string which opens at `begin`, or else the end of the text.
[[nodiscard]] std::size_t end_of_json_string(std::string_view json, std::size_t begin);

/// Whether a path is absolute, or names a folder after "~" or "..". A path below the working directory does not.
[[nodiscard]] bool reveals_folders(std::string_view path);

/// Learns the paths of a result from its command and its configs, and shortens those that reveal folders in any text.
/// A path becomes its last name. If different paths have the same name, they become "folder-1/NAME", "folder-2/NAME".
///
/// A message may have a path that no config names, such as one in the error of a user's code. A word counts as such a
/// path if it reveals folders, and is neither a JSON pointer nor the name of a miner or a class.
class PagePaths {
 public:
  void add_command(std::span<const std::string> words);
  /// \param json may be cut off.
  void add_config(std::string_view json);
  /// Adds the configs that the folder of a result has.
  void add_configs_in(const std::filesystem::path& folder);
  /// Adds the folders of a comparison, and their configs.
  void add_compared(std::span<const std::string> folders);
  /// Adds a text that stands under this key of a page's data or a config, if it is a name.
  void add_if_name(std::string_view key, std::string_view text);

  [[nodiscard]] std::string shorten(std::string_view text) const;

 private:
  struct KnownPath {
    std::string name;
    std::string identity;  // is equal for two spellings of one path
  };
  struct Found {
    std::size_t length = 0;  // in the text; 0: no path
    std::string shown{};
  };

  void add_path(std::string_view path);
  void add_value(std::string_view key, std::string_view text);
  void add_assignment(std::string_view pointer, std::string_view values);
  [[nodiscard]] std::string shown_name(const KnownPath& path) const;
  [[nodiscard]] Found known_path_at(std::string_view rest) const;
  [[nodiscard]] Found other_path_at(std::string_view rest) const;

  std::map<std::string, KnownPath> paths_;                     // by each spelling
  std::map<std::string, std::vector<std::string>> namesakes_;  // identities, in the order of their arrival
  std::set<std::string> plain_names_;                          // of files that a config names without a folder
  std::set<std::string> folders_;                              // each spelling of each folder above the paths
  std::set<std::string, std::less<>> names_;                   // only their first words
};

}  // namespace stakemine::report
