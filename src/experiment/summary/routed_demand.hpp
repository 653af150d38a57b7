// SPDX-License-Identifier: Apache-2.0
/// Computes what a service that routes by weight asks of each miner in the long run, in view of the outages.
///
/// A miner keeps getting requests during an outage that the coordinator does not notice, such as a short pause, and has
/// less time for them. During one that it notices, the others get them.
#pragma once

#include "experiment/run/network_run.hpp"

#include <span>
#include <vector>

namespace stakemine::experiment {

/// Returns for each miner how many requests would be the same load for it without outages.
/// \param working [miners] the share of the time in which each can work.
/// \param window_s the time in which the requests of all rounds arrive.
[[nodiscard]] std::vector<double> routed_demand(const Network& network, const NetworkRun& run,
                                                std::span<const double> working, double window_s);

}  // namespace stakemine::experiment
