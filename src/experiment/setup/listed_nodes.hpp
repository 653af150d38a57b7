// SPDX-License-Identifier: Apache-2.0
/// The names and places that files give to the nodes of a config.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <span>
#include <string>
#include <utility>
#include <vector>

namespace stakemine::experiment {

/// [miners], or empty if no file names any.
[[nodiscard]] std::vector<std::string> names_of_miners(const ExperimentConfig& config);
/// [validators], or empty if no "table" names any.
[[nodiscard]] std::vector<std::string> names_of_validators(const ExperimentConfig& config);
/// [miners + validators], or empty. A group with more nodes than rows repeats their places.
[[nodiscard]] std::vector<std::string> listed_places(const ExperimentConfig& config);

/// The number of miners in each group. The parts of a group that a variant has divided count together.
[[nodiscard]] std::vector<std::uint64_t> miners_by_group(const ExperimentConfig& config);

/// Gives the traces of outages the sizes of the groups, and the miners' names. Those that the seed assigns are left
/// out. Call it whenever counts change.
void name_miners_in_traces(ExperimentConfig& config);

/// Changes the counts of regions, or of a graph's nodes, in proportion, so that they hold the nodes of the groups.
void fit_counts_of_places(ExperimentConfig& config);

/// Gives a hub with `"servers": "per_miner"` its number of servers. Call it whenever counts change.
void fit_servers_to_miners(ExperimentConfig& config);

/// The name of each region, or node of a graph, and how many miners and validators it has. Empty without places.
/// \throws UserError if the places cannot hold exactly these nodes.
[[nodiscard]] std::vector<std::pair<std::string, std::uint64_t>> nodes_by_place(const ExperimentConfig& config);

/// Whether the changes set the count of a group, and leave the places as they are. The places then follow the groups.
[[nodiscard]] bool resizes_only_groups(std::span<const config::Override> changes);

}  // namespace stakemine::experiment
