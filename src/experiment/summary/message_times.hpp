// SPDX-License-Identifier: Apache-2.0
/// Estimates the parts of the critical path that follow from the size of the results, and from TCP's slow start.
/// Both functions require a summary with waits and messages.
#pragma once

#include "stakemine/experiment/result.hpp"

#include "experiment/run/network_run.hpp"

namespace stakemine::experiment {

/// Returns the time for which results of this size travel, or wait for each other on shared links.
[[nodiscard]] double time_of_results_s(const Network& network, const RunResult& result, double result_bytes);

/// Returns the time that slow start adds to a message of mean size, on a path with this latency.
[[nodiscard]] double usual_slow_start_s(const Network& network, const Summary& summary, double latency_s);

}  // namespace stakemine::experiment
