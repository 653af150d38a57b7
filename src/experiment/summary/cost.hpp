// SPDX-License-Identifier: Apache-2.0
/// Computes the cost of a run from its prices and its summary.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

namespace stakemine::experiment {

/// The coordinator's link and its servers, in any network model.
[[nodiscard]] network::HubConfig hub_of_config(const ExperimentConfig& config);

/// Sets `cost` and `currency` if the config has prices. Requires the summary's time, hub and tree.
void report_cost(const ExperimentConfig& config, Summary& summary);

}  // namespace stakemine::experiment
