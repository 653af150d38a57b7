// SPDX-License-Identifier: Apache-2.0
/// Finds settings that are legal, but do not do what they seem to.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace stakemine::experiment {

struct ExperimentConfig;

/// One sentence for each, without the final full stop. It names the field and a remedy. \param config as reading has
/// completed it. \param rounds that the run has finished, or is meant to.
[[nodiscard]] std::vector<std::string> config_warnings(const ExperimentConfig& config, std::uint64_t rounds);
[[nodiscard]] std::vector<std::string> config_warnings(const ExperimentConfig& config);

}  // namespace stakemine::experiment
