// SPDX-License-Identifier: Apache-2.0
/// Reports the response times of a service, and finds out whether it is overloaded.
#pragma once

#include "experiment/run/network_run.hpp"

#include <string>

namespace stakemine::experiment {

/// Sets `run.response_time`, and adds the warnings about it. It does nothing unless the run is a finished service.
void report_service(const Network& network, const protocol::Workload& workload, NetworkRun& run);

/// Says who is overloaded, and by what factor, such as "miner 3 gets 1.4 times the work that it can do".
[[nodiscard]] std::string overload_words(const OfferedLoad& load);

}  // namespace stakemine::experiment
