// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/places.hpp"

#include "experiment/setup/listed_nodes.hpp"
#include "network/fluid_units.hpp"
#include "network/readers/whole_graph.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::experiment {
namespace {

std::vector<PlaceReport> places_of_graph(const network::WholeGraph& graph) {
  std::map<std::string_view, const network::TopologyNode*> located;
  if (graph.options.topology)
    for (const network::TopologyNode& node : graph.options.topology->content->nodes) located[node.name] = &node;
  std::vector<PlaceReport> places;
  for (const network::GraphNodeConfig& node : graph.options.nodes) {
    const auto& route = graph.routes[places.size()];
    PlaceReport& place = places.emplace_back(PlaceReport{.name = node.name});
    if (const auto found = located.find(node.name); found != located.end()) {
      place.x = found->second->x;
      place.y = found->second->y;
    }
    if (!route) continue;
    double latency_s = 0;
    for (const network::GraphStep& step : *route) latency_s += graph.options.links[step.link].latency_s;
    place.latency_s = std::min(latency_s, network::kLongestLatency_s);
  }
  return places;
}

std::vector<LinkReport> links_of_graph(const network::WholeGraph& graph, std::span<const std::uint32_t> place_of_node,
                                       const NetworkRun& run, double run_s) {
  std::vector<LinkReport> links;
  for (const network::GraphLinkConfig& link : graph.options.links)
    links.push_back({link.name, link.from, link.to, link.bandwidth_bps, link.latency_s});
  const auto add = [](std::uint64_t& sum, std::uint64_t bytes) { sum += std::min(bytes, ~sum); };
  for (std::size_t node = 0; node < place_of_node.size(); ++node) {
    const auto& route = graph.routes[place_of_node[node]];
    if (!route) continue;
    for (const network::GraphStep& step : *route) {
      add(links[step.link].bytes_forward, (step.forward ? run.bytes_to_nodes : run.bytes_from_nodes)[node]);
      add(links[step.link].bytes_back, (step.forward ? run.bytes_from_nodes : run.bytes_to_nodes)[node]);
    }
  }
  const double payload = graph.options.tcp ? graph.options.tcp->payload_share : 1;
  for (std::size_t index = 0; index < links.size(); ++index) {
    LinkReport& link = links[index];
    const network::GraphSharing sharing = graph.options.links[index].sharing;
    const double most_bytes = payload * link.bandwidth_bps / network::kBitsPerByte * run_s;
    if (sharing == network::GraphSharing::fatpipe || most_bytes <= 0) continue;
    link.busy_forward = std::min(1.0, static_cast<double>(link.bytes_forward) / most_bytes);
    link.busy_back = std::min(1.0, static_cast<double>(link.bytes_back) / most_bytes);
    link.busy_share = sharing == network::GraphSharing::shared ? std::min(1.0, link.busy_forward + link.busy_back)
                                                               : std::max(link.busy_forward, link.busy_back);
  }
  return links;
}

GraphReport busiest_part(std::string hub, std::vector<PlaceReport> places, std::vector<LinkReport> links) {
  const std::size_t count = links.size();
  std::ranges::stable_sort(links, std::greater<>{},
                           [](const LinkReport& link) { return link.busy_forward + link.busy_back; });
  links.resize(std::min(count, GraphReport::kMostLinks));
  std::set<std::string> ends{hub};
  for (const LinkReport& link : links) ends.insert({link.from, link.to});
  std::erase_if(places, [&](const PlaceReport& place) { return !ends.contains(place.name); });
  return {std::move(hub), count, std::move(places), std::move(links)};
}

}  // namespace

void keep_bytes_of_nodes(const network::Network& links, NetworkRun& run) {
  const auto down = links.bytes_of_nodes(network::Direction::to_node),
             up = links.bytes_of_nodes(network::Direction::to_hub);
  run.bytes_to_nodes.assign(down.begin(), down.end());
  run.bytes_from_nodes.assign(up.begin(), up.end());
}

void report_places(const Network& network, const NetworkRun& run, RunResult& result) {
  MinerTable& miners = result.miners;
  const std::vector<std::string> names = names_of_validators(network.config);
  for (std::size_t i = 0; i < std::min(names.size(), result.validators.size()); ++i)
    result.validators[i].name = names[i];
  miners.upload_bps = network.population.upload_bps;
  if (!miners.upload_bps.empty()) miners.upload_bps.resize(miners.size());
  const std::vector<std::uint32_t> place_of_node = places_of_nodes(network);
  if (place_of_node.empty()) return;
  miners.place_names = network.model->places();
  miners.place.assign(place_of_node.begin(), place_of_node.begin() + std::ssize(miners.group));
  for (std::size_t i = 0; i < result.validators.size(); ++i)
    result.validators[i].place = miners.place_names[place_of_node[miners.size() + i]];

  const auto* const options = network.config.network.options_as<network::Graph::Options>();
  if (options == nullptr || run.bytes_to_nodes.empty()) return;
  const network::WholeGraph graph{*options};
  std::vector<PlaceReport> places = places_of_graph(graph);
  for (std::size_t miner = 0; miner < miners.size(); ++miner) {
    ++places[place_of_node[miner]].miners;
    miners.path_latency_s.push_back(places[place_of_node[miner]].latency_s.value_or(0) + miners.latency_s[miner]);
  }
  result.links = links_of_graph(graph, place_of_node, run, result.summary.virtual_time_s);
  result.summary.graph =
      busiest_part(miners.place_names[network::hub_node(graph.options)], std::move(places), result.links);
}

}  // namespace stakemine::experiment
