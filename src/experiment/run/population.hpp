// SPDX-License-Identifier: Apache-2.0
/// Builds the table of miners from the groups of a config.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/protocol/population.hpp"

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace stakemine::experiment {

/// Draws the values of all miners. Each value depends only on the seed, the miner and its group's distribution. \param
/// links latency and bandwidth of groups that do not define their own. \throws UserError if a stake is too large, or if
/// the total stake is zero and the weighting needs stake.
[[nodiscard]] protocol::Population build_population(const ExperimentConfig& config, const network::LinkConfig& links);

/// Adds up a column over the identities of each owner in a group of miners or validators. \param holders [miners +
/// validators] \return [owners of the group]
[[nodiscard]] std::vector<double> sum_by_owner(const ExperimentConfig& config, std::string_view group,
                                               std::span<const double> holders);

/// The groups of all network nodes: first the miners, then the validators.
struct NodeColumns {
  explicit NodeColumns(const protocol::Population& population);
  explicit NodeColumns(const ExperimentConfig& config);

  std::vector<std::uint32_t> group;     ///< [miners + validators] index into names
  std::vector<std::string_view> names;  ///< names of the groups; refer to the constructor's argument
  std::vector<std::string> places;      ///< as in Population

 private:
  void add(std::string_view name, std::uint64_t count);
};

}  // namespace stakemine::experiment
