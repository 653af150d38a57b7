// SPDX-License-Identifier: Apache-2.0
/// Tells the user of a command for single runs what else a folder holds.
#pragma once

#include "stakemine/core/error.hpp"
#include "stakemine/core/owned_folder.hpp"
#include "stakemine/report/study_directory.hpp"

#include <filesystem>

namespace stakemine::report {

/// \throws UserError if the folder is that of a study or of a stress test.
inline void refuse_other_result(const std::filesystem::path& folder) {
  if (has_journal(folder)) throw UserError(folder.string() + ": is a study; expected the folder of a single run");
  if (path_exists(folder / "stress.csv") && !path_exists(folder / "rounds.csv"))
    throw UserError(
        folder.string() +
        ": is a stress test, which stores no rounds and no model; expected a folder that `run` has written");
}

}  // namespace stakemine::report
