// SPDX-License-Identifier: Apache-2.0
/// The commands that a page shows. They are for a shell in the page's folder, so their paths begin there.
#pragma once

#include "report/page_data/page_parts.hpp"

#include <filesystem>
#include <optional>
#include <span>
#include <string>

namespace stakemine::config {
class Value;
}  // namespace stakemine::config

namespace stakemine::report {

/// Returns the path from the folder of a page to a file. It is absent if it would name a folder that the page must not
/// show (page_paths.hpp). Both arguments are absolute, or begin at the working directory.
[[nodiscard]] std::optional<std::string> path_from_page(const std::filesystem::path& page_folder,
                                                        const std::filesystem::path& file);

/// Adds what follows from the command that made a result to the data of its page:
///   "config_name"  the name of the config, without its folder and its extension
///   "repeat"       absent if no command can repeat the result; else an object with
///     "command"      the command that repeats the result in a new folder or file
///     "shown_paths"  its paths
///     "missing"      the names of the files that it needs, and to which the page cannot show the way
/// \param command_line For a what-if page or a comparison, it must have been entered in the working directory.
void add_repeat_command(config::Value& data, PageKind kind, std::span<const std::string> command_line);

}  // namespace stakemine::report
