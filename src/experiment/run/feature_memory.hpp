// SPDX-License-Identifier: Apache-2.0
/// The memory that a miner needs beyond that of a plain star. tests/bench/growth_bench.py compares it with real runs.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <vector>

namespace stakemine::experiment {

/// Appends a need for each feature of the config that keeps something for every miner.
void add_needs_of_features(const ExperimentConfig& config, std::vector<tasks::MemoryNeed>& needs);

}  // namespace stakemine::experiment
