// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/population.hpp"

#include "experiment/config/check_config.hpp"
#include "experiment/config/node_table.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace stakemine::experiment {

void check_network(const ExperimentConfig& config, config::Reader& reader) {
  const auto model = config.network.make();
  const auto lists_places = [](const auto& group) { return group.table != nullptr && group.table->place; };
  if ((std::ranges::any_of(config.miners, lists_places) || std::ranges::any_of(config.validators, lists_places)) &&
      model->places().empty())
    reader.error_at("network", config::Value{},
                    R"(has no places, but a table has a "place"; choose the type "regions" or "graph", or remove it)");
  if (model->places().empty() || config.miner_count() + config.validator_count() > kMaxPlacedAhead) return;
  const NodeColumns nodes{config};
  // The places depend only on the number of nodes and their groups, so latency and bandwidth do not matter here.
  const std::vector<double> zeros(nodes.group.size());
  try {
    (void)model->place_of_nodes({.latency_s = zeros,
                                 .bandwidth_bps = zeros,
                                 .group = nodes.group,
                                 .groups = nodes.names,
                                 .listed_place = nodes.places});
  } catch (const UserError& error) {
    reader.error_at("network", config::Value{}, error.lines().front());
  }
}

}  // namespace stakemine::experiment
