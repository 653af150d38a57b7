// SPDX-License-Identifier: Apache-2.0
/// The memory that a miner needs beyond that of a plain star. tests/bench/growth_bench.py compares it with real runs.
#pragma once

#include "stakemine/experiment/config.hpp"

namespace stakemine::experiment {

/// The sum over the features of the config that keep something for every miner.
[[nodiscard]] double feature_bytes_per_miner(const ExperimentConfig& config);

}  // namespace stakemine::experiment
