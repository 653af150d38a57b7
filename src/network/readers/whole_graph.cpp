// SPDX-License-Identifier: Apache-2.0
#include "network/readers/whole_graph.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"

#include "core/input_notes.hpp"
#include "core/nearest_name.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace stakemine::network {

const config::ObjectDescription& TopologyConfig::description() {
  using Self = TopologyConfig;
  using config::Dimension;
  static const auto described =
      config::Description<Self>("topology", "A file with the nodes and links of a graph.")
          .field("path", &Self::path, "GraphML, GML, node-link JSON, or a table with one link in each row.")
          .field("graph", &Self::graph, "Node-link JSON in place of a file. In Python, a NetworkX graph.")
          .field("bandwidth", &Self::bandwidth_bps, "Of links for which the file has none.",
                 {.dimension = Dimension::bandwidth, .range = config::above(0), .relief = config::kNoRelief})
          .field("latency", &Self::latency_s, "Of links without a latency, a length and coordinates.",
                 {.dimension = Dimension::duration, .range = config::at_least(0), .relief = config::kNoRelief})
          .field("bandwidth_key", &Self::bandwidth_key,
                 "The attribute with a link's bandwidth. Default: LinkSpeedRaw, bandwidth, capacity, bw or speed.")
          .field("bandwidth_unit", &Self::bandwidth_unit,
                 "Of numbers without a unit. Default: that in the attribute's name, or bit/s.")
          .field("latency_key", &Self::latency_key,
                 "The attribute with a link's latency. Default: latency, delay, rtt, ping, or a third column without a "
                 "name.")
          .field("latency_unit", &Self::latency_unit,
                 "Of numbers without a unit. Default: that in the attribute's name, or ms.")
          .field("round_trip", &Self::round_trip,
                 "Whether the file's latencies are halved. Default: if their name has rtt or ping.")
          .field("length_key", &Self::length_key,
                 "The attribute with a link's length. Default: dist, distance or length.")
          .field("length_unit", &Self::length_unit, "km, m or mi. Default: that in the attribute's name, or km.")
          .field("minimum_bandwidth", &Self::minimum_bandwidth_bps,
                 "Raises the file's narrower links to this bandwidth.",
                 {.dimension = Dimension::bandwidth,
                  .range = config::above(0),
                  .relief = config::rises("the nodes' links")})
          .field("maximum_latency", &Self::maximum_latency_s,
                 "Lowers the file's longer latencies to this one, and keeps the routes.",
                 {.dimension = Dimension::duration, .range = config::at_least(0), .relief = config::falls("latency")})
          .field("format", &Self::format, "How the file is written. Default: as it shows.")
          .check([](const Self& options, const config::ReportError& report_error) {
            if (options.path.has_value() == options.graph.has_value())
              report_error("", R"(expected either "path" or "graph")");
          });
  return described;
}

Graph::Options with_topology(Graph::Options options) {
  if (!options.topology) return options;
  options.topology->content = load_topology(*options.topology);
  const Topology& topology = *options.topology->content;
  if (!options.hub.node) options.hub.node = topology.nodes.front().name;
  std::set<std::string> typed;
  for (const GraphNodeConfig& node : options.nodes) typed.insert(node.name);
  for (const TopologyNode& node : topology.nodes)
    if (!typed.contains(node.name)) options.nodes.emplace_back().name = node.name;
  options.links.insert(options.links.end(), topology.links.begin(), topology.links.end());
  return options;
}

void check_topology(const Graph::Options& typed, const Graph::Options& whole, const GraphRoutes& routes,
                    const config::ReportError& report_error) {
  if (!whole.topology) return;
  const Topology& topology = *whole.topology->content;
  std::set<std::string_view> known;
  for (const TopologyNode& node : topology.nodes) known.insert(node.name);
  for (const GraphLinkConfig& link : typed.links) known.insert({link.from, link.to});
  for (const GraphNodeConfig& node : typed.nodes)
    if (!known.contains(node.name)) {
      report_error("nodes",
                   fmt::format(R"("{}" is not in the topology; expected one of {}, or a link to it)",
                               config::shown_text(node.name), quoted_list(std::vector(known.begin(), known.end()))));
      return;
    }
  std::vector<std::string_view> apart;
  for (std::size_t node = 0; node < routes.size(); ++node)
    if (!routes[node]) apart.push_back(whole.nodes[node].name);
  std::vector<std::string> remarks = topology.remarks;
  if (!apart.empty())
    remarks.push_back(
        fmt::format("the hub cannot reach {} of {} nodes: {}", apart.size(), routes.size(), quoted_list(apart)));
  const auto tell = topology.departs_from_file || !apart.empty() ? warn_of_input : note_input;
  if (!remarks.empty()) tell(topology.source, fmt::format("{}", fmt::join(remarks, "; ")));
}

WholeGraph::WholeGraph(const Graph::Options& typed)
    : options(with_topology(typed)),
      routes(options.nodes.empty() ? GraphRoutes{std::vector<GraphStep>{}}
                                   : graph_routes(options, [](std::string_view, std::string_view) {})) {
  if (!typed.topology) return;
  for (GraphLinkConfig& link : std::span{options.links}.subspan(typed.links.size())) {
    link.bandwidth_bps = std::max(link.bandwidth_bps, typed.topology->minimum_bandwidth_bps.value_or(0));
    link.latency_s = std::min(link.latency_s, typed.topology->maximum_latency_s.value_or(link.latency_s));
  }
}

std::vector<std::uint32_t> WholeGraph::place(const LinkColumns& nodes) const {
  if (!nodes.place.empty()) return {nodes.place.begin(), nodes.place.end()};
  std::vector<PlaceConfig> places = places_of(options.nodes);
  if (std::ranges::none_of(places, [](const PlaceConfig& candidate) { return candidate.count || candidate.share; })) {
    std::set<std::string_view> waypoints;
    if (options.topology)
      for (const TopologyNode& node : options.topology->content->nodes)
        if (node.is_waypoint) waypoints.insert(node.name);
    std::vector<PlaceConfig*> open;
    for (std::size_t index = 0; index < places.size(); ++index)
      if (routes[index] && !waypoints.contains(places[index].name)) open.push_back(&places[index]);
    for (PlaceConfig* candidate : open) candidate->share = 1 / static_cast<double>(open.size());
  }
  std::vector<std::uint32_t> found = place_nodes(places, "nodes", nodes);
  for (const std::uint32_t index : found)
    if (!routes[index])
      throw UserError(
          fmt::format(R"(a table has a node at "{}", which the hub cannot reach; add a link that leads there)",
                      config::shown_text(places[index].name)));
  return found;
}

std::vector<bool> WholeGraph::used_links() const {
  std::vector<bool> used(options.links.size());
  for (const auto& route : routes)
    if (route)
      for (const GraphStep& step : *route) used[step.link] = true;
  return used;
}

}  // namespace stakemine::network

namespace stakemine::config {

void Codec<std::optional<network::TopologyConfig>>::read(Optional& out, const Value& value, const FieldOptions& options,
                                                         Reader& reader) {
  const std::size_t errors = reader.error_count();
  network::TopologyConfig& topology = out.emplace();
  Codec<network::TopologyConfig>::read(topology, value, options, reader);
  try {
    if (reader.error_count() == errors) topology.content = network::load_topology(topology);
  } catch (const UserError& error) {
    reader.error(value, error.lines().front());
  }
}

}  // namespace stakemine::config
