// SPDX-License-Identifier: Apache-2.0
/// Estimates the part of the critical path that follows from the size of the results.
#pragma once

#include "stakemine/experiment/result.hpp"

#include "experiment/run/network_run.hpp"

namespace stakemine::experiment {

/// Returns the time for which results of this size travel, or wait for each other on shared links.
/// Requires a summary with waits and messages.
[[nodiscard]] double time_of_results_s(const Network& network, const RunResult& result, double result_bytes);

}  // namespace stakemine::experiment
