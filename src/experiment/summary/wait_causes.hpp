// SPDX-License-Identifier: Apache-2.0
/// Names the causes behind the times that the rounds of a run waited.
#pragma once

#include "stakemine/experiment/result.hpp"

#include "experiment/run/network_run.hpp"
#include "experiment/run/round_times.hpp"

#include <optional>

namespace stakemine::experiment {

/// Absent without a round. \param result with its miners, totals and traffic.
[[nodiscard]] std::optional<WaitReport> report_waits(const RoundTimes& times, const Network& network,
                                                     const NetworkRun& run, const RunResult& result);

}  // namespace stakemine::experiment
