// SPDX-License-Identifier: Apache-2.0
/// With heartbeats, no deadline ends the wait for a slow miner, and no backup can take over its sum or its fair share
/// of the checks. These warnings name such a miner.
#pragma once

#include "stakemine/experiment/result.hpp"

#include "experiment/run/network_run.hpp"
#include "experiment/tally/wait_totals.hpp"

namespace stakemine::experiment {

/// \param result has its miners and totals.
void warn_of_irreplaceable_miners(const WaitTotals& waits, const Network& network, const NetworkRun& run,
                                  RunResult& result);

}  // namespace stakemine::experiment
