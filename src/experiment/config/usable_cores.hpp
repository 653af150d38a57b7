// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "stakemine/experiment/config.hpp"

#include "tasks/timing_task.hpp"

#include <cstdint>

namespace stakemine::experiment {

/// The cores of each miner that count. The step of the task "timing" is that of a whole server, so it counts one.
[[nodiscard]] inline std::uint64_t usable_cores(const ExperimentConfig& config, const MinerGroup& group) {
  return group.cores > 1 && config.task.options_as<tasks::TimingTask::Options>() == nullptr ? group.cores : 1;
}

}  // namespace stakemine::experiment
