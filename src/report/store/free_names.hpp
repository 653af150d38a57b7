// SPDX-License-Identifier: Apache-2.0
/// Gives files names that no other file has. Several processes may do so in one folder at the same time.
#pragma once

#include "stakemine/core/audience.hpp"

#include <filesystem>
#include <functional>
#include <iosfwd>
#include <string>

namespace stakemine::report {

/// Receives a line for the user; may be empty.
using NotifyUser = std::function<void(const std::string& line)>;

/// Renames a file or folder unless the new name is taken. \return 0, or an error number such as EEXIST.
[[nodiscard]] int rename_to_free_name(const std::filesystem::path& from, const std::filesystem::path& to);

/// Renames `a.csv` to the first free one of `a.old-1.csv`, `a.old-2.csv`, … \return the new path, which is empty if the
/// file does not exist. \throws RunError
std::filesystem::path move_aside(const std::filesystem::path& file);
/// Copies the file to such a name, unless one of them has the same content. \return the copy. \throws RunError
std::filesystem::path copy_aside(const std::filesystem::path& file);

/// Writes the first free one of `a.html`, `a-2.html`, `a-3.html`, … \return its path. \throws RunError
std::filesystem::path write_numbered_file(const std::filesystem::path& file,
                                          const std::function<void(std::ostream&)>& content,
                                          const Audience& audience = {});
/// Writes a file whose name the user has chosen. An earlier file with other content is moved aside. \throws RunError
void write_keeping_earlier(const std::filesystem::path& file, const std::function<void(std::ostream&)>& content,
                           const NotifyUser& notify, const Audience& audience = {});

/// Whether it is a regular file that can be read and has this hash.
[[nodiscard]] bool has_content(const std::filesystem::path& file, const std::string& hash);

}  // namespace stakemine::report
