// SPDX-License-Identifier: Apache-2.0
/// Tells a user who runs the config.json of another release that its run was not repeated.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <filesystem>
#include <string>

namespace stakemine::report {

/// Returns a line if the config is the unchanged one of a run that another release has finished, and the new folder
/// has other results than that run. Otherwise the line is empty.
[[nodiscard]] std::string describe_failed_repeat(const experiment::ExperimentConfig& config,
                                                 const std::filesystem::path& new_folder);

}  // namespace stakemine::report
