// SPDX-License-Identifier: Apache-2.0
#include "experiment/run/feature_memory.hpp"

#include "stakemine/network/regions.hpp"

#include "experiment/run/streaming.hpp"
#include "network/whole_graph.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

namespace stakemine::experiment {
namespace {

struct RouteShape {
  double links = 0;  // that the longest route shares; 0 in a star
  bool couples_directions = false;
};

RouteShape route_shape(const ExperimentConfig& config) {
  if (const auto* const typed = config.network.options_as<network::Graph::Options>()) {
    const network::WholeGraph graph{*typed};
    std::size_t longest = 0;
    for (const auto& route : graph.routes) longest = std::max(longest, route ? route->size() : 0);
    return {1 + static_cast<double>(longest), std::ranges::count(graph.options.links, network::GraphSharing::shared,
                                                                 &network::GraphLinkConfig::sharing) > 0};
  }
  const auto* const options = config.network.options_as<network::Regions::Options>();
  if (options == nullptr) return {};
  const network::RegionPairs pairs{*options};
  const std::size_t home = pairs.hub_region();
  for (std::size_t region = 0; region < options->regions.size(); ++region)
    if (options->regions[region].uplink_bps || options->regions[region].downlink_bps ||
        pairs.latency_s(home, region) != pairs.latency_s(region, home))
      return {.links = 3};
  return {};
}

// An asynchronous assignment keeps its timer until the deadline, even if it has ended long before.
double timers_per_miner(const ExperimentConfig& config) {
  constexpr double kUpdatesWithinDeadline = 20;
  if (!config.protocol.is_asynchronous() || !config.protocol.deadline_s) return 0;
  const auto buffer = static_cast<double>(config.protocol.asynchronous.value_or(protocol::AsynchronousConfig{}).buffer);
  const double updates = buffer * static_cast<double>(config.rounds) / static_cast<double>(config.miner_count());
  return 1 + std::min(updates, kUpdatesWithinDeadline);
}

}  // namespace

void add_needs_of_features(const ExperimentConfig& config, std::vector<tasks::MemoryNeed>& needs) {
  const auto add = [&](bool applies, std::string_view pointer, double bytes_per_miner) {
    if (applies) needs.push_back({std::string{pointer}, bytes_per_miner * static_cast<double>(config.miner_count())});
  };
  const protocol::ProtocolConfig& protocol = config.protocol;
  const RouteShape routes = route_shape(config);
  const bool has_single_transfers = protocol.is_asynchronous() || protocol.dispatch || routes.couples_directions;
  add(routes.links > 0, "/network", 700 + 100 * routes.links + (has_single_transfers ? 800 : 0));
  add(protocol.is_asynchronous(), "/protocol/mode", 1200);
  add(timers_per_miner(config) > 0, "/protocol/deadline", 250 * timers_per_miner(config));
  add(protocol.dispatch.has_value(), "/protocol/dispatch", 2600);  // with a few chunks; check_chunks() counts more
  add(config.faults.any(), "/faults", 400);
  add(config.exchange.is_direct(), "/exchange", 400);
  add(config.runtime.clock == Clock::wall, "/runtime/clock", 500);
  add(!config.incentives.delegation.empty(), "/incentives/delegation", 700);
  add(!config.validators.empty(), "/validators", 500);
  // Rules, attacks and verification have lists and copies of the round's updates.
  add(update_storage(config) == protocol::UpdateStorage::stored, "/miners", 500);
}

}  // namespace stakemine::experiment
