// SPDX-License-Identifier: Apache-2.0
/// Converts a task's "step_time" or "shard_time" into the time on the median miner of a run.
#pragma once

#include "experiment/run/network_run.hpp"

#include <optional>

namespace stakemine::experiment {

/// The time of a step, or of a shard of mean length, on the median miner. Absent if the task states no time, or if all
/// miners have its reference speed.
[[nodiscard]] std::optional<double> time_on_median_miner_s(const Network& network);

}  // namespace stakemine::experiment
