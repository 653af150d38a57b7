// SPDX-License-Identifier: Apache-2.0
/// Warns if a miner has more of the work or of the pay than the weighting's `maximum_share`, and names the cause.
#pragma once

#include "experiment/run/network_run.hpp"

#include <string>

namespace stakemine::experiment {

/// Returns the warning, or an empty text if the cap has held.
[[nodiscard]] std::string exceeded_cap(const Network& network, const NetworkRun& run,
                                       const protocol::Workload& workload);

}  // namespace stakemine::experiment
