// SPDX-License-Identifier: Apache-2.0
/// Writes the configs that a study decides on, so that they still run after the project has moved.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <filesystem>
#include <string>

namespace stakemine::report {

/// Returns the resolved config for a file in `study_folder`. It names the files of the project by relative paths, which
/// begin with "./" or "../". The project is the working directory or the folder of the user's config, if the study's
/// folder lies in it. All paths are absolute if `study_folder` is empty.
[[nodiscard]] std::string movable_config_text(const experiment::ExperimentConfig& config,
                                              const std::filesystem::path& study_folder);

}  // namespace stakemine::report
