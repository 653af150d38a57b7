// SPDX-License-Identifier: Apache-2.0
#include "study/scale/changes/graph_changes.hpp"

#include "stakemine/config/cell_text.hpp"
#include "stakemine/network/regions.hpp"

#include "network/readers/whole_graph.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace stakemine::study {

void state_bounds_of_topology(experiment::ExperimentConfig& config) {
  const auto* const typed = config.network.options_as<network::Graph::Options>();
  if (typed == nullptr || !typed->topology) return;
  const network::WholeGraph graph{*typed};
  const std::vector<bool> used = graph.used_links();
  network::TopologyConfig topology = *typed->topology;
  topology.minimum_bandwidth_bps = topology.maximum_latency_s = std::nullopt;
  for (std::size_t index = typed->links.size(); index < used.size(); ++index) {
    if (!used[index]) continue;
    const network::GraphLinkConfig& link = graph.options.links[index];
    topology.minimum_bandwidth_bps =
        std::min(link.bandwidth_bps, topology.minimum_bandwidth_bps.value_or(link.bandwidth_bps));
    topology.maximum_latency_s = std::max(link.latency_s, topology.maximum_latency_s.value_or(0));
  }
  auto stated = std::make_shared<network::Graph::Options>(*typed);
  stated->topology = std::move(topology);
  config.network = config.network.with_options(std::move(stated));
}

Change without_unused_links(Change fields, const experiment::ExperimentConfig& config) {
  const auto* const typed = config.network.options_as<network::Graph::Options>();
  if (typed == nullptr) return fields;
  const std::vector<bool> used = network::WholeGraph{*typed}.used_links();
  std::erase_if(fields, [&](const FieldChange& one) {
    return one.path[0] == "network" && one.path[1] == "links" && !used[std::stoul(one.path[2])];
  });
  return fields;
}

Limit limit_of_link(const FieldChange& changed) {
  const std::vector<std::string>& path = changed.path;
  if (path[0] != "network" || path[1] == "link") return Limit::links;
  return path[1] == "links" || path[1] == "topology" ? Limit::graph : Limit::regions;
}

Change shared_links_among(const Change& fields) {
  Change links = of_limit(fields, name_of(Limit::links));
  std::erase_if(links, [](const FieldChange& one) { return limit_of_link(one) == Limit::links; });
  return links;
}

std::string name_of_links(Limit limit, const Change& fields, const experiment::ExperimentConfig& config) {
  const auto* const typed = config.network.options_as<network::Graph::Options>();
  if (limit != Limit::graph || typed == nullptr || std::ranges::count(fields, limit, limit_of_link) != 1)
    return std::string{name_of(limit)};
  const std::vector<std::string>& path = std::ranges::find(fields, limit, limit_of_link)->path;
  if (path[1] != "links") return std::string{name_of(limit)};
  return fmt::format(R"(the link "{}")", config::shown_text(typed->links[std::stoul(path[2])].name));
}

std::string name_of_part(const FieldChange& field, const experiment::ExperimentConfig& config) {
  const std::vector<std::string>& path = field.path;
  if (path[0] == "miners" && config.miners.size() > 1) return config.miners[std::stoul(path[1])].name;
  if (path[0] != "network") return {};
  if (const auto* const graph = config.network.options_as<network::Graph::Options>();
      graph != nullptr && path[1] == "links")
    return graph->links[std::stoul(path[2])].name;
  const auto* const regions = config.network.options_as<network::Regions::Options>();
  return regions != nullptr && path[1] == "regions" ? regions->regions[std::stoul(path[2])].name : "";
}

}  // namespace stakemine::study
