// SPDX-License-Identifier: Apache-2.0
/// Writes files into a folder of the user, and replaces only those that an earlier export has written.
#pragma once

#include "stakemine/core/audience.hpp"

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace stakemine::report {

/// A hidden file in the folder remembers the hashes of the exported files. \param files contents by relative path.
/// \return their paths. \throws UserError before anything is written, if a file of the user has one of the names.
std::vector<std::filesystem::path> export_files(const std::filesystem::path& folder,
                                                const std::map<std::string, std::string>& files,
                                                const Audience& audience);

}  // namespace stakemine::report
