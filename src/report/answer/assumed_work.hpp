// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "stakemine/experiment/config.hpp"

#include "tasks/own/own_work_task.hpp"

namespace stakemine::report {

[[nodiscard]] inline bool assumes_time_of_work(const experiment::ExperimentConfig& config) {
  return config.runtime.clock == experiment::Clock::simulated && tasks::assumes_work(config.task);
}

}  // namespace stakemine::report
