// SPDX-License-Identifier: Apache-2.0
/// The memory that a miner needs beyond that of a plain star. tests/bench/growth_bench.py compares it with real runs.
#pragma once

#include "stakemine/experiment/config.hpp"

namespace stakemine::experiment {

/// The sum over the features of the config that keep something for every miner.
[[nodiscard]] double feature_bytes_per_miner(const ExperimentConfig& config);

struct Network;
/// That sum allows for a usual number of timers. This counts as many as the latencies allow, if there is a
/// `memory_limit`. \throws UserError if they may not fit.
void check_timers(const Network& network);

}  // namespace stakemine::experiment
