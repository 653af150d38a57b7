// SPDX-License-Identifier: Apache-2.0
/// Tells a run whose rounds did not work as its config suggests.
#pragma once

#include "experiment/run/network_run.hpp"

#include <string>
#include <vector>

namespace stakemine::experiment {

/// Some of the added warnings may be empty.
void add_round_warnings(const Network& network, const NetworkRun& run, std::vector<std::string>& warnings);

}  // namespace stakemine::experiment
