// SPDX-License-Identifier: Apache-2.0
/// The parts of the estimate of memory. tests/bench/growth_bench.py compares it with real runs.
/// A run is refused if its usual needs exceed the limit, so raising one of them refuses runs that worked. Whatever only
/// some runs need belongs to the reserve, which completes the upper bound (memory_needs()).
#pragma once

#include "stakemine/experiment/config.hpp"

#include <span>
#include <string>
#include <vector>

namespace stakemine::experiment {

/// The sum over the features of the config that keep something for every miner.
[[nodiscard]] double feature_bytes_per_miner(const ExperimentConfig& config);
/// The result of a run stays in memory during the runs that are compared with it. So does the last checkpoint of each
/// baseline, which is written if the user interrupts a later one.
[[nodiscard]] double comparison_bytes(const ExperimentConfig& config, const tasks::TaskNeeds& task,
                                      double checkpoint_bytes);

/// Returns the most bytes that the chunks of a round and their copies may need beyond that sum.
[[nodiscard]] double further_chunk_bytes(const ExperimentConfig& config, const tasks::TaskNeeds& task);
/// Returns the most bytes that the timers of a long deadline may need beyond that sum.
[[nodiscard]] double further_timer_bytes(const ExperimentConfig& config);

struct Network;
/// That sum allows for a usual number of timers. This counts as many as the latencies allow, if there is a
/// `memory_limit`. \throws UserError if they may not fit.
void check_timers(const Network& network, std::size_t ranks);

/// \throws UserError if the chunks of a round need too much memory. Their number is known only with the data.
void check_chunks(const Network& network, const protocol::Workload& workload);

/// As memory_needs(), without the reserve.
[[nodiscard]] std::vector<tasks::MemoryNeed> usual_memory_needs(const ExperimentConfig& config,
                                                                const tasks::TaskNeeds& task);
[[nodiscard]] double total_bytes(std::span<const tasks::MemoryNeed> needs);
/// For one of so many ranks.
[[nodiscard]] tasks::TaskNeeds task_needs_of_rank(const ExperimentConfig& config, const tasks::Task& task,
                                                  std::size_t ranks);

struct MemoryBudget {
  double bound_bytes = 0, limit_bytes = 0;
  std::string origin;  ///< of the limit, for a message
};
/// \throws UserError as refuse_if_too_large_for().
[[nodiscard]] MemoryBudget memory_budget_for(const Ranks& ranks, const ExperimentConfig& config,
                                             const tasks::Task& task);

}  // namespace stakemine::experiment
