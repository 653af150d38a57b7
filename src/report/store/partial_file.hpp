// SPDX-License-Identifier: Apache-2.0
/// The steps of write_file_atomically(), for callers that choose the final name. study_directory.cpp defines them.
#pragma once

#include "stakemine/core/audience.hpp"
#include "stakemine/core/content_hash.hpp"

#include "core/platform/file_access.hpp"

#include <filesystem>
#include <functional>
#include <iosfwd>

namespace stakemine::report {

/// Renames the complete temporary file.
using GiveName = std::function<void(const std::filesystem::path& partial, const NamedHash& written)>;

/// Writes a temporary file beside `file`, syncs it, and calls `give_name`. After an error, the temporary file is gone.
/// \throws UserError if `file` is a folder, pipe or device, RunError if the disk is full or fails.
NamedHash write_and_name(const std::filesystem::path& file, const std::function<void(std::ostream&)>& content,
                         const platform::FileAccess& access, const GiveName& give_name, Audience audience = {});

/// Replaces `to` if it exists. \throws RunError
void rename_file(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace stakemine::report
