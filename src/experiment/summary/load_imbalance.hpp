// SPDX-License-Identifier: Apache-2.0
/// Tells how much of a run's time the division of its shards costs, and why.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

namespace stakemine::experiment {

/// Sets Summary::imbalance and Summary::idle_share, and adds their warning. The summary must have its waits.
void report_imbalance(const ExperimentConfig& config, RunResult& result);

/// Names what is behind `imbalance/rounding`: the rounding of quotas, the unequal lengths of shards, or both.
[[nodiscard]] const char* cause_of_inexact_shares(const Summary& summary);

}  // namespace stakemine::experiment
