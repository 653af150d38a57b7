// SPDX-License-Identifier: Apache-2.0
/// Tells the traces of outages how large the groups of miners were before a study resized them. Each outage then stays
/// with its miner, and added miners repeat the recorded outages.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <functional>
#include <set>
#include <string>
#include <vector>

namespace stakemine::study {

/// Returns the changes that set "recorded_counts" to the present counts, in each trace of miners that lacks it.
[[nodiscard]] std::vector<config::Override> record_counts(const experiment::ExperimentConfig& config);

/// The same for a study that changes the values at these paths. Returns nothing if it resizes no group, if it chooses
/// the groups or the traces itself, or if the base config is not legal without its changes.
/// \param read_base reads `base`. It is called only if needed.
[[nodiscard]] std::vector<config::Override> record_counts_for_study(
    const config::Value& base, const std::set<std::vector<std::string>>& paths,
    const std::function<experiment::ExperimentConfig()>& read_base);

}  // namespace stakemine::study
