// SPDX-License-Identifier: Apache-2.0
/// The memory that a miner needs beyond that of a plain star. tests/bench/growth_bench.py compares it with real runs.
#pragma once

#include "stakemine/experiment/config.hpp"

namespace stakemine::experiment {

/// The sum over the features of the config that keep something for every miner.
[[nodiscard]] double feature_bytes_per_miner(const ExperimentConfig& config);
/// The result of a run stays in memory during the runs that are compared with it. So does the last checkpoint of each
/// baseline, which is written if the user interrupts a later one.
[[nodiscard]] double comparison_bytes(const ExperimentConfig& config, const tasks::TaskNeeds& task,
                                      double checkpoint_bytes);

struct Network;
/// That sum allows for a usual number of timers. This counts as many as the latencies allow, if there is a
/// `memory_limit`. \throws UserError if they may not fit.
void check_timers(const Network& network, std::size_t ranks);

/// \throws UserError if the chunks of a round need too much memory. Their number is known only with the data.
void check_chunks(const Network& network, const protocol::Workload& workload, std::size_t ranks);

/// As memory_needs(), for one of so many ranks.
[[nodiscard]] std::vector<tasks::MemoryNeed> memory_needs_of_rank(const ExperimentConfig& config,
                                                                  const tasks::Task& task, std::size_t ranks);

}  // namespace stakemine::experiment
