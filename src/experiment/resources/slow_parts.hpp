// SPDX-License-Identifier: Apache-2.0
/// Finds the parts of a run whose time grows faster than its work. docs/reference/limits.md lists them.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <string>
#include <vector>

namespace stakemine::experiment {

/// One line for each such part that is large enough to take seconds: its place in the config, the cause, and a remedy.
/// The lines count steps, and promise no time. \param task the needs of the config's task.
[[nodiscard]] std::vector<std::string> slow_parts(const ExperimentConfig& config, const tasks::TaskNeeds& task);
/// The same for a run that is about to begin. \throws UserError instead of a line if it does not fit into memory.
[[nodiscard]] std::vector<std::string> slow_parts_of_run(const ExperimentConfig& config, const Ranks& ranks);

}  // namespace stakemine::experiment
