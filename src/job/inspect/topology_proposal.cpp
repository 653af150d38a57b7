// SPDX-License-Identifier: Apache-2.0
/// Proposes a graph for a topology.
#include "core/input_notes.hpp"
#include "core/printable.hpp"
#include "input/graph/graph_file.hpp"
#include "input/json/json.hpp"
#include "input/table/column_roles.hpp"
#include "job/inspect/proposal.hpp"
#include "network/readers/topology.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <map>
#include <numeric>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

// Returns the places of the largest connected part, in the order of the file.
std::vector<std::string> largest_part_of(const network::Topology& topology) {
  std::map<std::string_view, std::size_t> index;
  for (const network::TopologyNode& node : topology.nodes) index.emplace(node.name, index.size());
  std::vector<std::size_t> parent(index.size());
  std::iota(parent.begin(), parent.end(), 0U);
  const auto root = [&](std::string_view name) {
    std::size_t node = index.at(name);
    while (parent[node] != node) node = parent[node] = parent[parent[node]];
    return node;
  };
  for (const network::GraphLinkConfig& link : topology.links) parent[root(link.from)] = root(link.to);
  std::vector<std::uint64_t> place_counts(index.size());
  for (const network::TopologyNode& node : topology.nodes) place_counts[root(node.name)] += node.is_waypoint ? 0 : 1;
  const auto size = [&](const network::TopologyNode& node) {
    return node.is_waypoint ? 0 : place_counts[root(node.name)];
  };
  const network::TopologyNode& first = *std::ranges::max_element(topology.nodes, {}, size);
  std::vector<std::string> names;
  for (const network::TopologyNode& node : topology.nodes)
    if (&node == &first || (!node.is_waypoint && root(node.name) == root(first.name))) names.push_back(node.name);
  return names;
}

// Returns whether there are many nodes, and each pair has a link. Nobody lays so many cables, so such links are paths.
bool joins_all_pairs(const network::Topology& topology) {
  constexpr std::size_t kManyNodes = 5;
  std::set<std::pair<std::string_view, std::string_view>> pairs;
  for (const network::GraphLinkConfig& link : topology.links) pairs.emplace(link.from, link.to);
  const std::size_t nodes = topology.nodes.size();
  return nodes >= kManyNodes && 2 * pairs.size() == nodes * (nodes - 1);
}

config::Value::Array direct_routes(const network::Topology& topology, const std::string& hub) {
  std::set<std::string_view> reached;
  config::Value::Array routes;
  for (std::size_t index = 0; index < topology.links.size(); ++index) {
    const network::GraphLinkConfig& link = topology.links[index];
    const std::string& other = link.from == hub ? link.to : link.from;
    if ((link.from == hub || link.to == hub) && !topology.lacks_latency[index] && reached.insert(other).second)
      routes.push_back(config::Value::make_object({{"to", other}, {"links", config::Value::make_array({link.name})}}));
  }
  return routes;
}

// Returns the nodes of the file as a table of miners, or nothing if no column of it has their names.
std::optional<ListedMiners> hosts_of(const InspectOptions& options, const network::Topology& topology,
                                     const std::vector<std::string>& places) {
  config::TableFormat format = options.format;
  format.list = "nodes";
  format.columns.reset();  // These are attributes of the links.
  const config::TableReader table = open_head(options.file, format);
  for (std::size_t column = 0; column < table.header().size(); ++column) {
    const auto names_node = [&](const std::vector<std::string>& row, const network::TopologyNode& node) {
      return row[column] == node.name;
    };
    if (std::ranges::mismatch(table.sample(), topology.nodes, names_node).in1 != table.sample().end()) continue;
    config::Value section = section_of_file(options.file, format);
    section.set("place", table.header()[column]);
    if (places.size() < topology.nodes.size())
      section.set("where", config::Value::make_object(
                               {{table.header()[column], config::Value::Array(places.begin(), places.end())}}));
    return propose_miners(table, format, std::move(section));
  }
  return std::nullopt;
}

}  // namespace

bool has_times_as_ends(const config::TableReader& table) {
  const auto [from, to] = config::end_columns(table.header()).value_or(config::EndColumns{0, 1});
  return table.header().size() > 1 && (holds_times(table, from) || holds_times(table, to));
}

Inspection propose_topology(const InspectOptions& options, LinksAre links) {
  if (!config::is_graph_document(options.file, options.format))
    if (const config::TableReader table = open_head(options.file, options.format); has_times_as_ends(table))
      refuse_times_as_places(table);
  network::TopologyConfig file{.path = config::InputFile{options.file, options.file}, .format = options.format};
  auto topology = network::load_topology(file);
  const bool has_hosts = !topology->host_bandwidth_key.empty();
  const bool has_no_bandwidth = std::ranges::count(topology->lacks_bandwidth, false) == 0;
  if (!options.kind && has_no_bandwidth && joins_all_pairs(*topology)) links = LinksAre::paths;
  const bool is_unlimited = links == LinksAre::paths || (has_hosts && has_no_bandwidth);
  if (is_unlimited) {
    file.bandwidth_bps = network::kUnlimited_bps;
    topology = network::load_topology(file);
  }
  const std::vector<std::string> places = largest_part_of(*topology);
  const std::string& hub = places.front();

  std::string text = fmt::format("{}: a topology of {} and {}\n", printable(options.file),
                                 plural(topology->nodes.size(), "node"), plural(topology->links.size(), "link"));
  for (const std::string& remark : topology->remarks) text += fmt::format("  {}\n", printable(remark));
  if (is_unlimited)
    text +=
        links == LinksAre::paths
            ? "Its links are taken for paths from end to end: they limit nothing, and each place is reached directly.\n"
            : "Only its nodes have bandwidths, so its links limit nothing.\n";
  if (!options.kind && !config::is_graph_document(options.file, options.format) &&
      std::ranges::count(topology->lacks_latency, false) == 0 &&
      open_head(options.file, options.format).header().size() > 2 && has_no_bandwidth)
    warn_of_input(options.file,
                  "no column is read as a latency or a bandwidth; if one has measurements between the places, add --as "
                  "pings --column NAME");
  text += fmt::format("\nThe config puts the coordinator at \"{}\". It reaches {}, which get one miner each.\n",
                      printable(hub), plural(places.size(), "place"));
  const std::optional<ListedMiners> hosts = has_hosts ? hosts_of(options, *topology, places) : std::nullopt;
  text += "Where the file gives no value, a miner's own link adds no delay and no limit.\n";

  config::Value section = section_of_file(options.file, options.format);
  section.set("bandwidth", config::format_quantity(file.bandwidth_bps, config::Dimension::bandwidth));
  section.set("latency", config::format_quantity(file.latency_s, config::Dimension::duration));
  const std::string network = fmt::format(
      R"({{
    "type": "graph",
    "topology": {},
    "hub": {{"node": {}}}{}
  }})",
      config::to_json(section), config::to_json(hub),
      links == LinksAre::paths ? ",\n    \"routes\": " + config::to_json(direct_routes(*topology, hub)) : "");
  if (hosts)
    return example_round(text + "The miners have the values of their nodes:\n" + hosts->description, network, *hosts);
  if (has_hosts) warn_of_input(options.file, "the nodes' bandwidths are not used; give each node a label of its own");
  return example_round(text, network, places.size());
}

}  // namespace stakemine::report
