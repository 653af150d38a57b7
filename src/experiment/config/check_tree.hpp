// SPDX-License-Identifier: Apache-2.0
/// Checks a config against the exchange "tree".
#pragma once

#include "stakemine/config/reader.hpp"
#include "stakemine/experiment/config.hpp"

#include <cstdint>

namespace stakemine::experiment {

/// Refuses what a tree does not simulate, and faults of aggregators that do not exist. Call it after check_network().
void check_tree(const ExperimentConfig& config, config::Reader& reader);
/// Refuses faults of aggregators beyond this number. check_tree() leaves this to the run if there are very many miners.
void check_aggregators(const ExperimentConfig& config, std::uint32_t count, config::Reader& reader);

struct UpdatesAtOnce {
  std::uint64_t fewest = 0, most = 0;
};
/// The numbers of updates that the aggregation rule combines at once if all miners take part: all of them, or in a tree
/// those of one parent. There they are estimates, for regions of equal size.
[[nodiscard]] UpdatesAtOnce updates_at_once(const ExperimentConfig& config);

/// The place in the config of a feature for which aggregators must relay each update; empty if they may combine them.
[[nodiscard]] std::string_view reader_of_single_updates(const ExperimentConfig& config);

}  // namespace stakemine::experiment
