// SPDX-License-Identifier: Apache-2.0
/// Computes the cost of a run from its prices and its summary.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

#include <span>

namespace stakemine::experiment {

/// The coordinator's link and its servers, in any network model.
[[nodiscard]] network::HubConfig hub_of_config(const ExperimentConfig& config);

/// Sets `cost` and `currency` if the config has prices. Requires the summary's time, hub and tree.
/// \param absent_s [groups] the sum of the times for which miners had left, which are not billed.
void report_cost(const ExperimentConfig& config, std::span<const double> absent_s, Summary& summary);

}  // namespace stakemine::experiment
