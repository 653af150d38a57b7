// SPDX-License-Identifier: Apache-2.0
/// Recognises a run that has checkpoints, but no folder yet.
#pragma once

#include "stakemine/core/error.hpp"
#include "stakemine/experiment/checkpoints.hpp"

#include <filesystem>
#include <system_error>

namespace stakemine::report {

/// The folder with the checkpoints of the run that is written to `target`.
[[nodiscard]] inline std::filesystem::path checkpoints_of(const std::filesystem::path& target) {
  const std::filesystem::path name = target.has_filename() ? target : target.parent_path();
  return name.string() + ".checkpoints";
}

/// \throws UserError if the run is still going on, or was killed before it wrote its folder.
inline void refuse_unfinished_run(const std::filesystem::path& target) {
  if (std::error_code ignored;
      !std::filesystem::exists(target, ignored) && experiment::Checkpoints::exist_in(checkpoints_of(target)))
    throw UserError(target.string() +
                    ": this run is unfinished and has no results yet; if it is not running, repeat its command with "
                    "--resume");
}

}  // namespace stakemine::report
