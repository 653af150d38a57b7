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

struct RoutedDemand {
  double requests = 0;  ///< that a miner without outages would have to serve in all windows, for the same load
  /// Its failures keep passing its waiting requests to the others, so its queue cannot grow for long.
  bool sheds_backlog = false;
};

/// Returns an entry for each miner. \param working [miners] the share of the time in which each can work.
/// \param window_s the time in which the requests of all rounds arrive.
[[nodiscard]] std::vector<RoutedDemand> routed_demand(const Network& network, const NetworkRun& run,
                                                      std::span<const double> working, double window_s);

}  // namespace stakemine::experiment
