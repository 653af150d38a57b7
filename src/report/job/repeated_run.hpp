// SPDX-License-Identifier: Apache-2.0
/// Tells a user who runs the config.json of another release that its run was not repeated.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

#include <string>

namespace stakemine::report {

/// Returns a line if the config is the unchanged one of a run that another release has finished, and the result has
/// another digest than that run. Otherwise the line is empty.
[[nodiscard]] std::string describe_failed_repeat(const experiment::ExperimentConfig& config,
                                                 const experiment::Summary& summary);

}  // namespace stakemine::report
