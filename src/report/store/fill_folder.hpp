// SPDX-License-Identifier: Apache-2.0
/// Puts the result of a run into a folder that exists.
#pragma once

#include <filesystem>

namespace stakemine::report {

/// Replaces the files of a run in `folder` by those in `run`, which stays complete. Other files are left alone.
/// Each new file gets the rights of the one that it replaces.
/// summary.json is removed first and added last, so a folder that has it has one whole result, also after a loss of
/// power. The caller must have checked that the folder's result may be replaced. \throws RunError
void fill_with_run(const std::filesystem::path& folder, const std::filesystem::path& run);

/// Copies all that `run` has and `folder` lacks, such as the files that a user's work has written. \throws RunError
void copy_other_files(const std::filesystem::path& folder, const std::filesystem::path& run);

}  // namespace stakemine::report
