// SPDX-License-Identifier: Apache-2.0
#include "report/store/exported_files.hpp"

#include "stakemine/core/content_hash.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/report/study_directory.hpp"

#include <algorithm>
#include <fstream>

#include <fmt/core.h>

namespace stakemine::report {

std::vector<std::filesystem::path> export_files(const std::filesystem::path& folder,
                                                const std::map<std::string, std::string>& files,
                                                const Audience& audience) {
  const std::filesystem::path list = folder / ".stakemine-figures";
  std::string word;
  std::ifstream{list} >> word;
  std::vector<NamedHash> known = parse_hashes(word);
  const auto is_known = [&](const NamedHash& file) { return std::ranges::count(known, file) > 0; };
  for (const auto& [name, content] : files) {
    ContentHash hash;
    hash.add(content);
    if (const NamedHash file{name, hash.text()}; !is_known(file)) known.push_back(file);
    const std::filesystem::path path = folder / name;
    std::error_code ignored;
    const std::filesystem::file_status status = std::filesystem::symlink_status(path, ignored);
    if (std::filesystem::exists(status) &&
        !(std::filesystem::is_regular_file(status) && is_known({name, hash_file(path)})))
      throw UserError(
          fmt::format("{}: is yours or was edited, and a figure needs this name; rename it, or name another "
                      "folder for --figures",
                      path.string()));
  }
  const auto write = [&](const std::filesystem::path& path, const std::string& content) {
    std::filesystem::create_directories(path.parent_path());
    write_file_atomically(
        path, [&](std::ostream& out) { out << content; }, audience);
  };
  // The list comes first and keeps the old hashes, so that an export that was killed can be repeated.
  write(list, join_hashes(known) + '\n');
  std::vector<std::filesystem::path> paths;
  paths.reserve(files.size());
  for (const auto& [name, content] : files) write(paths.emplace_back(folder / name), content);
  return paths;
}

}  // namespace stakemine::report
