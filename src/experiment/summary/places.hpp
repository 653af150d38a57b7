// SPDX-License-Identifier: Apache-2.0
/// Reports where miners and validators are, and the load of a graph's links.
#pragma once

#include "experiment/run/network_run.hpp"

namespace stakemine::experiment {

void keep_bytes_of_nodes(const network::Network& links, NetworkRun& run);

/// Completes a result that has been summarised.
void report_places(const Network& network, const NetworkRun& run, RunResult& result);

}  // namespace stakemine::experiment
