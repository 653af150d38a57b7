// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/cost.hpp"

#include "stakemine/network/full_mesh.hpp"

#include "experiment/config/defaults.hpp"
#include "network/graph.hpp"
#include "network/regions.hpp"
#include "network/star.hpp"
#include "network/tree/tree.hpp"

#include <algorithm>

namespace stakemine::experiment {
namespace {

constexpr double kSecondsPerHour = 3600;

// An aggregator sends to its children and to its parent. The children of the lowest level are miners.
double bytes_of_operator(const Summary& summary) {
  const HubUse hub = summary.hub.value_or(HubUse{});
  auto bytes = hub.huge_to_nodes.value_or(static_cast<double>(hub.bytes_to_nodes));
  if (!summary.tree) return bytes;
  bytes += hub.huge_to_hub.value_or(static_cast<double>(hub.bytes_to_hub));
  for (const TreeLevelReport& level : summary.tree->by_level) {
    bytes += static_cast<double>(level.bytes_to_children);
    if (&level != &summary.tree->by_level.front()) bytes += static_cast<double>(level.bytes_from_children);
  }
  return bytes;
}

double cost_of_miners(const ExperimentConfig& config, double hours, std::span<const double> absent_s) {
  double cost = 0;
  for (std::size_t index = 0; index < config.miners.size(); ++index) {
    const MinerGroup& group = config.miners[index];
    if (group.nodes() == 0) continue;
    const std::uint64_t machines = group.machines == Machines::shared ? group.count.value_or(0) : group.nodes();
    const double hours_absent = absent_s[index] / kSecondsPerHour / static_cast<double>(group.nodes());
    cost += group.miner_hour.value_or(config.prices->miner_hour) * std::max(0.0, hours - hours_absent) *
            static_cast<double>(machines);
  }
  return cost;
}

}  // namespace

network::HubConfig hub_of_config(const ExperimentConfig& config) {
  using Hub = const network::HubConfig&;
  if (const auto* const star = config.network.options_as<network::Star::Options>()) return star->hub;
  if (const auto* const mesh = config.network.options_as<network::FullMesh::Options>()) return mesh->hub;
  if (const auto* const map = config.network.options_as<network::Regions::Options>()) return static_cast<Hub>(map->hub);
  if (const auto* const graph = config.network.options_as<network::Graph::Options>())
    return static_cast<Hub>(graph->hub);
  return {};
}

void report_cost(const ExperimentConfig& config, std::span<const double> absent_s, Summary& summary) {
  constexpr double kGiga = 1e9;
  if (!config.prices || summary.rounds == 0) return;
  if (config.runtime.clock == Clock::wall) {
    summary.not_modelled.emplace_back("the cost (with the wall clock, links are unlimited)");
    return;
  }
  const PricesConfig& prices = *config.prices;
  const network::HubConfig hub = hub_of_config(config);
  const double hours = summary.virtual_time_s / kSecondsPerHour;
  const double aggregators = summary.tree ? static_cast<double>(summary.tree->aggregators) : 0;
  const bool uses_hub = !config.exchange.is_direct() || config.validator_count() > 0;
  const double links_bps =
      (uses_hub ? std::max(hub.from_hub_bps(), hub.to_hub_bps()) : 0) + aggregators * aggregator_bandwidth_bps(config);
  CostReport cost{.servers = uses_hub ? prices.server_hour * hours * hub.servers.value_or(1) : 0,
                  .aggregators = prices.aggregator_hour * hours * aggregators,
                  .miners = cost_of_miners(config, hours, absent_s),
                  .bandwidth = prices.gigabit_hour > 0 ? prices.gigabit_hour * hours * (links_bps / kGiga) : 0,
                  .traffic = prices.gigabyte * (bytes_of_operator(summary) / kGiga)};
  cost.total = cost.servers + cost.aggregators + cost.miners + cost.bandwidth + cost.traffic;
  cost.per_round = cost.total / static_cast<double>(summary.rounds);
  summary.cost = cost;
  summary.currency = prices.currency;
}

}  // namespace stakemine::experiment
