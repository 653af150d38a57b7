// SPDX-License-Identifier: Apache-2.0
/// Finds the shared link that holds a run back, and warns where the model of such a link is known to be wrong.
#pragma once

#include "stakemine/experiment/result.hpp"

#include "experiment/run/network_run.hpp"

namespace stakemine::experiment {

/// Sets NetworkRun::busiest_link and NetworkRun::upload_link. \param links at the end of the run.
void keep_busiest_links(const Network& network, const network::Network& links, NetworkRun& run);

/// Adds the warnings about miners in step, packet loss and uneven aggregators. \param result with its waits.
void warn_of_shared_links(const Network& network, const NetworkRun& run, RunResult& result);

}  // namespace stakemine::experiment
