// SPDX-License-Identifier: Apache-2.0
#include "network/graph.hpp"

#include "core/interruption.hpp"
#include "core/nearest_name.hpp"
#include "network/describe_hub.hpp"
#include "network/describe_place.hpp"
#include "network/fluid_network.hpp"
#include "network/fluid_units.hpp"
#include "network/graph_routes.hpp"
#include "network/readers/whole_graph.hpp"
#include "network/tcp_field.hpp"
#include "network/tcp_network.hpp"

#include <algorithm>
#include <set>

#include <fmt/core.h>

namespace stakemine::network {
namespace {

bool has_nodes(const GraphNodeConfig& node) {
  return node.count.value_or(0) > 0 || node.share.value_or(0) > 0 || !node.groups.empty();
}

// Checks that all names in links and routes exist. Returns whether they do.
bool check_names(const Graph::Options& options, const config::ReportError& report_error) {
  bool fine = true;
  std::set<std::string_view> places, links;
  for (const GraphNodeConfig& node : options.nodes) places.insert(node.name);
  const auto refuse = [&](std::string_view field, const std::string& message) {
    report_error(field, message);
    fine = false;
  };
  const auto check_node = [&](std::string_view field, const std::string& name) {
    if (!places.contains(name))
      refuse(field, fmt::format("names \"{}\", which is not a node; expected the name of a node", name));
  };
  for (const GraphLinkConfig& link : options.links) {
    check_node("links", link.from);
    check_node("links", link.to);
    if (link.from == link.to)
      refuse("links", fmt::format("\"{}\" connects a node with itself; expected two different nodes", link.name));
    if (!links.insert(link.name).second)
      refuse("links", fmt::format("contains \"{}\" more than once; expected different names", link.name));
  }
  std::set<std::string_view> routes;
  for (const GraphRouteConfig& route : options.routes) {
    check_node("routes", route.to);
    if (!routes.insert(route.to).second)
      refuse("routes", fmt::format("contains more than one route to \"{}\"; expected one", route.to));
    for (const std::string& link : route.links)
      if (!links.contains(link))
        refuse("routes", fmt::format("names \"{}\", which is not a link; expected the name of a link", link));
  }
  return fine;
}

std::string hint_for_hub(const Graph::Options& options) {
  std::vector<std::string_view> names;
  for (const GraphNodeConfig& node : options.nodes) names.push_back(node.name);
  return options.topology ? ": " + quoted_list(names) : "";
}

void check_options(const Graph::Options& typed, const config::ReportError& report_error) {
  const Graph::Options options = with_topology(typed);
  if (options.nodes.empty()) return report_error("nodes", "is empty; expected at least one node, or a \"topology\"");
  check_places(places_of(options.nodes), "nodes", report_error);
  if (hub_node(options) == options.nodes.size())
    return report_error("hub", fmt::format("is at \"{}\", which is not a node; expected the name of a node{}",
                                           *options.hub.node, hint_for_hub(options)));
  if (!check_names(options, report_error)) return;
  bool has_routes = true;
  const GraphRoutes routes = graph_routes(options, [&](std::string_view field, std::string_view message) {
    has_routes = false;
    report_error(field, message);
  });
  if (!has_routes) return;  // The search has stopped, so a node without a route may still be reachable.
  check_topology(typed, options, routes, report_error);
  for (std::size_t node = 0; node < routes.size(); ++node)
    if (!routes[node] && has_nodes(options.nodes[node]))
      report_error("nodes", fmt::format("\"{}\" cannot be reached from the hub; add links that lead there",
                                        options.nodes[node].name));
}

// Each link of a graph has both a latency and a bandwidth.
StatedByPaths stated_by_graph(const Graph::Options& options) {
  const bool has_links = !options.links.empty() || options.topology.has_value();
  return {.latency = has_links, .bandwidth = has_links};
}

}  // namespace

std::span<const std::pair<std::string_view, GraphSharing>> enum_names(GraphSharing) {
  static constexpr std::pair<std::string_view, GraphSharing> kNames[] = {{"split_duplex", GraphSharing::split_duplex},
                                                                         {"shared", GraphSharing::shared},
                                                                         {"fatpipe", GraphSharing::fatpipe}};
  return kNames;
}

const config::ObjectDescription& GraphNodeConfig::description() {
  static const auto described = place_description<GraphNodeConfig>(
      "graph_node", "A node of the graph with its miners; without miners, it is a router.");
  return described;
}

const config::ObjectDescription& GraphLinkConfig::description() {
  static const auto described =
      config::Description<GraphLinkConfig>("graph_link", "A link between two nodes of the graph.")
          .field("name", &GraphLinkConfig::name, "Unique name.", {.required = true})
          .field("from", &GraphLinkConfig::from, "The node at one end.", {.required = true})
          .field("to", &GraphLinkConfig::to, "The node at the other end.", {.required = true})
          .field("bandwidth", &GraphLinkConfig::bandwidth_bps, "Capacity.",
                 {.dimension = config::Dimension::bandwidth,
                  .range = config::above(0),
                  .relief = config::rises("the nodes' links")})
          .field("latency", &GraphLinkConfig::latency_s, "Latency in one direction.",
                 {.dimension = config::Dimension::duration,
                  .range = config::at_least(0),
                  .relief = config::falls("latency")})
          .field(
              "sharing", &GraphLinkConfig::sharing,
              "How messages share the bandwidth. split_duplex: separately in each direction. shared: both directions "
              "together. fatpipe: it only limits each message by itself.");
  return described;
}

const config::ObjectDescription& GraphRouteConfig::description() {
  static const auto described =
      config::Description<GraphRouteConfig>(
          "graph_route", "A route from the hub's node to another one; the reverse route uses the same links.")
          .field("to", &GraphRouteConfig::to, "The destination.", {.required = true})
          .field("links", &GraphRouteConfig::links, "Names of its links, starting at the hub's node.",
                 {.required = true});
  return described;
}

const config::ObjectDescription& GraphHubConfig::description() {
  static const auto described =
      with_hub_fields(config::Description<GraphHubConfig>("graph_hub", "The coordinator's own link and position.")
                          .field("node", &GraphHubConfig::node, "The coordinator's node; the first one if absent."));
  return described;
}

const config::ObjectDescription& Graph::Options::description() {
  static const auto described =
      config::Description<Options>("graph", "Named nodes with links between them. Each miner is at a node.")
          .field("hub", &Options::hub, "The coordinator's own link and position.")
          .field("link", &Options::link, "The link between each miner and its node.")
          .field("nodes", &Options::nodes,
                 "The list of places, with their miners: counts, shares (which must add up to 1) or names of groups. "
                 "Without counts and shares, miners are spread evenly over the places that the hub can reach.")
          .field("topology", &Options::topology, "A file with more nodes and links.")
          .field("links", &Options::links, "The links between the nodes.")
          .field(
              "routes", &Options::routes,
              "Routes from the hub's node. By default, the route with the lowest latency, then with the fewest links.")
          .field(TcpField<Options>{})
          .check(check_options);
  return described;
}

Graph::Graph(const Options& options) : options_(options), link_(options.link.with_defaults(stated_by_graph(options))) {}

bool Graph::states_latency() const {
  return options_.link.latency_s || stated_by_graph(options_).latency;
}

std::vector<std::string> Graph::places() const {
  std::vector<std::string> names;
  const Options whole = with_topology(options_);
  for (const GraphNodeConfig& node : whole.nodes) names.push_back(node.name);
  return names;
}

std::vector<std::uint32_t> Graph::place_of_nodes(const LinkColumns& links) const {
  return WholeGraph{options_}.place(links);
}

std::unique_ptr<Network> Graph::do_build(const LinkColumns& links) const {
  const WholeGraph graph{options_};
  const std::vector<std::uint32_t> place = graph.place(links);
  Platform platform = platform_for(links);
  const double payload = payload_share(links), common = share_of_common_links(links);
  const auto duplex = [&](double up_bps, double down_bps, double latency_s) {
    return platform.add_split_duplex_link(up_bps / kBitsPerByte, down_bps / kBitsPerByte, latency_s);
  };
  std::vector<Platform::Duplex> sides;  // `up` leads from `from` to `to`
  std::vector<std::string> names;       // of the resources
  for (const GraphLinkConfig& link : graph.options.links) {
    const double usable_bps = (link.sharing == GraphSharing::fatpipe ? payload : common) * link.bandwidth_bps;
    if (link.sharing == GraphSharing::split_duplex) {
      sides.push_back(duplex(usable_bps, usable_bps, link.latency_s));
      names.resize(platform.capacities().size(), link.name);
      continue;
    }
    const Platform::Link both =
        platform.add_link(usable_bps / kBitsPerByte, link.latency_s,
                          link.sharing == GraphSharing::shared ? LinkSharing::shared : LinkSharing::fatpipe);
    sides.push_back({both, both});
    names.resize(platform.capacities().size(), link.name);
  }
  const HubConfig hub_link = usable_hub(options_.hub, links);
  const Platform::Duplex hub = duplex(hub_link.from_hub_bps(), hub_link.to_hub_bps(), 0);
  names.resize(platform.capacities().size(), "hub");
  FluidEnds ends{.hub = platform.add_host(1, 1), .nodes = {}, .hub_link = hub_link, .shared_links = std::move(names)};
  for (std::size_t node = 0; node < place.size(); ++node) {
    interruption_point();
    std::vector<Platform::Link> route;
    route.reserve(graph.routes[place[node]]->size() + 2);
    route.push_back(hub.up);
    for (const GraphStep& step : *graph.routes[place[node]])
      route.push_back(step.forward ? sides[step.link].up : sides[step.link].down);
    const double up_bps = payload * links.from_nodes_bps()[node], down_bps = payload * links.bandwidth_bps[node];
    route.push_back(duplex(up_bps, down_bps, links.latency_s[node]).down);
    ends.nodes.push_back(platform.add_host(1, 1));
    platform.add_route(ends.hub, ends.nodes.back(), route, Symmetry::both_ways);
  }
  return make_fluid_network(platform, ends, links);
}

}  // namespace stakemine::network
