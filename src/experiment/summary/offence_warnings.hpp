// SPDX-License-Identifier: Apache-2.0
/// Warns if verification, slashing or jail did not work in a run as their users expect.
#pragma once

#include "experiment/run/network_run.hpp"

#include <string>
#include <vector>

namespace stakemine::experiment {

void add_offence_warnings(const Network& network, const NetworkRun& run, std::vector<std::string>& warnings);

}  // namespace stakemine::experiment
