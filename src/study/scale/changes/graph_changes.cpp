// SPDX-License-Identifier: Apache-2.0
#include "study/scale/changes/graph_changes.hpp"

#include "input/text/cell_text.hpp"
#include "network/readers/whole_graph.hpp"
#include "network/regions.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace stakemine::study {

void state_bounds_of_topology(experiment::ExperimentConfig& config) {
  const auto* const graph_options = config.network.options_as<network::Graph::Options>();
  if (graph_options == nullptr || !graph_options->topology) return;
  const network::WholeGraph graph{*graph_options};
  const std::vector<bool> used = graph.used_links();
  network::TopologyConfig topology = *graph_options->topology;
  topology.minimum_bandwidth_bps.reset();
  topology.maximum_latency_s.reset();
  // Take the bounds over the used links of the topology. The graph has the config's own links first; skip these.
  const std::size_t first_link_of_topology = graph_options->links.size();
  for (std::size_t index = first_link_of_topology; index < used.size(); ++index) {
    if (!used[index]) continue;
    const network::GraphLinkConfig& link = graph.options.links[index];
    const double lowest_bps = topology.minimum_bandwidth_bps.value_or(link.bandwidth_bps);
    const double highest_s = topology.maximum_latency_s.value_or(0);
    topology.minimum_bandwidth_bps = std::min(link.bandwidth_bps, lowest_bps);
    topology.maximum_latency_s = std::max(link.latency_s, highest_s);
  }
  // Give the config a copy of its options with these bounds.
  auto stated = std::make_shared<network::Graph::Options>(*graph_options);
  stated->topology = std::move(topology);
  config.network = config.network.with_options(std::move(stated));
}

Change without_unused_links(Change fields, const experiment::ExperimentConfig& config) {
  const auto* const graph_options = config.network.options_as<network::Graph::Options>();
  if (graph_options == nullptr) return fields;
  const std::vector<bool> used = network::WholeGraph{*graph_options}.used_links();
  // The path of a listed link's field is network/links/<index>/<key>.
  std::erase_if(fields, [&](const FieldChange& field) {
    const bool is_of_listed_link = field.path[0] == "network" && field.path[1] == "links";
    return is_of_listed_link && !used[std::stoul(field.path[2])];
  });
  return fields;
}

Limit limit_of_link(const FieldChange& changed) {
  const std::vector<std::string>& path = changed.path;
  const bool is_link_of_node = path[0] != "network" || path[1] == "link";
  if (is_link_of_node) return Limit::links;
  const bool is_of_graph = path[1] == "links" || path[1] == "topology";
  return is_of_graph ? Limit::graph : Limit::regions;
}

Change shared_links_among(const Change& fields) {
  Change links = of_limit(fields, name_of(Limit::links));
  // Drop the links of single nodes.
  std::erase_if(links, [](const FieldChange& field) { return limit_of_link(field) == Limit::links; });
  return links;
}

std::string name_of_links(Limit limit, const Change& fields, const experiment::ExperimentConfig& config) {
  const auto* const graph_options = config.network.options_as<network::Graph::Options>();
  if (limit != Limit::graph || graph_options == nullptr) return std::string{name_of(limit)};
  const bool changes_one_field = std::ranges::count(fields, limit, limit_of_link) == 1;
  if (!changes_one_field) return std::string{name_of(limit)};

  // Name the link, unless the field is a bound of a topology.
  const std::vector<std::string>& path = std::ranges::find(fields, limit, limit_of_link)->path;
  if (path[1] != "links") return std::string{name_of(limit)};
  const network::GraphLinkConfig& link = graph_options->links[std::stoul(path[2])];
  return fmt::format(R"(the link "{}")", config::shown_text(link.name));
}

std::string name_of_part(const FieldChange& field, const experiment::ExperimentConfig& config) {
  const std::vector<std::string>& path = field.path;
  if (path[0] == "miners" && config.miners.size() > 1) return config.miners[std::stoul(path[1])].name;
  if (path[0] != "network") return {};
  const auto* const graph = config.network.options_as<network::Graph::Options>();
  if (graph != nullptr && path[1] == "links") return graph->links[std::stoul(path[2])].name;
  const auto* const regions = config.network.options_as<network::Regions::Options>();
  if (regions != nullptr && path[1] == "regions") return regions->regions[std::stoul(path[2])].name;
  return "";
}

}  // namespace stakemine::study
