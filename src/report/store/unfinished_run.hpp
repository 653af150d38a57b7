// SPDX-License-Identifier: Apache-2.0
/// Finds and recognises the files of a run that has no result yet.
#pragma once

#include <filesystem>
#include <string_view>

namespace stakemine::report {

/// A folder has this file while a result is put into it.
inline constexpr std::string_view kUnfinishedMark = ".stakemine-unfinished";

/// The partial folder has this file while the run is simulated (progress_file.hpp).
inline constexpr std::string_view kProgressFile = ".stakemine-progress";

/// The path of a working folder of the run that is written to `target`. It is `<target><ending>`, or
/// `<target>/stakemine-run<ending>` if the target is a mount point or its parent cannot be written.
[[nodiscard]] std::filesystem::path working_folder_of(const std::filesystem::path& target, std::string_view ending);
/// Whether an entry of a target has the name of a working folder.
[[nodiscard]] bool is_working_folder(std::string_view name);
/// The working folder with the checkpoints.
[[nodiscard]] std::filesystem::path checkpoints_of(const std::filesystem::path& target);

/// Whether the folder has received only a part of a result.
[[nodiscard]] bool is_partly_filled(const std::filesystem::path& target);

/// \throws UserError if the run is still going on, or was killed before it wrote its result.
void refuse_unfinished_run(const std::filesystem::path& target);

}  // namespace stakemine::report
