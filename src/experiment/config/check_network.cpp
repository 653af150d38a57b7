// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"

#include "experiment/config/check_config.hpp"
#include "experiment/config/node_table.hpp"
#include "experiment/setup/listed_nodes.hpp"

#include <algorithm>

namespace stakemine::experiment {

void check_network(const ExperimentConfig& config, config::Reader& reader) {
  const auto model = config.network.make();
  const auto lists_places = [](const auto& group) {
    return group.table != nullptr && !group.table->place.value_or("").empty();
  };
  if ((std::ranges::any_of(config.miners, lists_places) || std::ranges::any_of(config.validators, lists_places)) &&
      model->places().empty())
    reader.error_at("network", config::Value{},
                    R"(has no places, but a table has a "place"; choose the type "regions" or "graph", or remove it)");
  if (model->places().empty() || config.miner_count() + config.validator_count() > kMaxPlacedAhead) return;
  try {
    (void)nodes_by_place(config);
  } catch (const UserError& error) {
    reader.error_at("network", config::Value{}, error.lines().front());
  }
}

}  // namespace stakemine::experiment
