// SPDX-License-Identifier: Apache-2.0
/// Compares the work that each part of a service gets with the work that it can do.
///
/// A load is a mean over the time in which the requests arrive. So a rush is an overload only if its backlog cannot be
/// worked off in that time. If miners are gone for good, the load that this leaves to the others counts too.
///
/// A miner's load follows from its share of the available weight, and not from the requests that it happened to draw.
/// In a large network, chance alone would overload some miners for a short while. Causes without a formula, such as
/// repeated work, show in a backlog that keeps growing.
#pragma once

#include "experiment/run/network_run.hpp"

namespace stakemine::experiment {

/// Whether the requests are those of a log, which every round repeats.
[[nodiscard]] bool replays_log(const ExperimentConfig& config);

/// Requires a run of a service with a finished round.
[[nodiscard]] OfferedLoad highest_load(const Network& network, const protocol::Workload& workload,
                                       const NetworkRun& run);

}  // namespace stakemine::experiment
