// SPDX-License-Identifier: Apache-2.0
/// Tells a run in which a rounding or a simplification of the simulator matters.
#pragma once

#include "experiment/run/network_run.hpp"
#include "experiment/summary/warning_kinds.hpp"

#include <string>
#include <vector>

namespace stakemine::experiment {

/// Some of the added warnings may be empty.
void add_approximation_warnings(const Network& network, const NetworkRun& run, const protocol::Workload& workload,
                                Warnings& warnings);

/// Adds the rules of Bittensor's chain that would change this config's Yuma, but are not simulated.
void add_differences_from_chain(const ExperimentConfig& config, std::vector<std::string>& not_modelled);

}  // namespace stakemine::experiment
