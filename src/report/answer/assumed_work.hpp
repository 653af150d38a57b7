// SPDX-License-Identifier: Apache-2.0
/// Every answer says if its times rest on an assumed work of a shard.
#pragma once

#include "stakemine/core/error.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/study/sweep.hpp"

#include "report/answer/finding.hpp"
#include "tasks/own/own_work_task.hpp"

namespace stakemine::report {

inline constexpr const char* kAssumedWork = "The time of your work is assumed; `profile` measures it.";

[[nodiscard]] inline bool assumes_time_of_work(const experiment::ExperimentConfig& config) {
  return config.runtime.clock == experiment::Clock::simulated && tasks::assumes_work(config.task);
}

[[nodiscard]] inline bool assumes_time_of_work(const study::Sweep& sweep) {
  try {
    return assumes_time_of_work(sweep.config(sweep.valid_cell()));
  } catch (const UserError&) {  // The files of a stored sweep may be gone.
    return false;
  }
}

}  // namespace stakemine::report
