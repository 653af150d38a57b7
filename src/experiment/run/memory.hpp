// SPDX-License-Identifier: Apache-2.0
/// Refuses runs that need too much memory before allocating any.
#pragma once

#include "stakemine/experiment/config.hpp"

#include "core/platform/free_memory.hpp"

#include <vector>

namespace stakemine::experiment {

/// Upper estimate of the memory that a run needs, for each config field that determines a part of it.
[[nodiscard]] std::vector<tasks::MemoryNeed> memory_needs(const ExperimentConfig& config, const tasks::TaskNeeds& task);

/// \throws UserError if the estimate exceeds the limit. The error names the estimate and the field that needs most.
void refuse_if_too_large(const ExperimentConfig& config, const tasks::Task& task, std::size_t ranks = 1);
/// The same for one of these ranks. Those of a machine share its free memory.
void refuse_if_too_large_for(const Ranks& ranks, const ExperimentConfig& config, const tasks::Task& task);

}  // namespace stakemine::experiment
