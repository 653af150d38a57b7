// SPDX-License-Identifier: Apache-2.0
/// Warns of designs that do not suit the size of their model or of their results.
#pragma once

#include "stakemine/experiment/result.hpp"

#include "experiment/run/network_run.hpp"

namespace stakemine::experiment {

/// \param summary must have its waits.
void warn_of_large_results(const Network& network, const NetworkRun& run, Summary& summary);

}  // namespace stakemine::experiment
