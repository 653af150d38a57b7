// SPDX-License-Identifier: Apache-2.0
/// A graph: named nodes, links between them, and routes from the hub's node to the others. Miners are at nodes of the
/// graph, each with its own link.
#pragma once

#include "stakemine/network/network_model.hpp"

#include "network/placing.hpp"
#include "network/topology_config.hpp"

#include <utility>

namespace stakemine::network {

/// A node of the graph. Without miners, it is a router.
struct GraphNodeConfig : PlaceConfig {
  static const config::ObjectDescription& description();
};

enum class GraphSharing {
  split_duplex,  ///< the bandwidth limits the sum of all messages, separately in each direction
  shared,        ///< the bandwidth limits the sum of all messages in both directions
  fatpipe,       ///< the bandwidth limits each message separately, as in a backbone that is never full
};
[[nodiscard]] std::span<const std::pair<std::string_view, GraphSharing>> enum_names(GraphSharing);

struct GraphLinkConfig {
  std::string name, from, to;
  double bandwidth_bps = 1e9;  ///< > 0
  double latency_s = 0;        ///< in one direction, ≥ 0
  GraphSharing sharing = GraphSharing::split_duplex;
  static const config::ObjectDescription& description();
};

struct GraphRouteConfig {
  std::string to;                  ///< a node of the graph
  std::vector<std::string> links;  ///< starting at the hub's node; the reverse route uses the same links
  static const config::ObjectDescription& description();
};

/// The coordinator's own link, and its node.
struct GraphHubConfig : HubConfig {
  std::optional<std::string> node;  ///< absent: the first node
  static const config::ObjectDescription& description();
};

/// A message uses the hub's link, the links of the route to its miner's node, and the miner's own link; its latency is
/// the sum of theirs (README.md). Without a given route, it takes the route with the lowest latency, then the fewest
/// links, then the links that come first in the config (Dijkstra 1959). Among parallel links of equal latency, it takes
/// the widest. If no node has a count or a share, miners are spread evenly. Implemented by a FluidNetwork.
class Graph final : public NetworkModel {
 public:
  struct Options {
    GraphHubConfig hub;
    WrittenLink link;
    std::vector<GraphNodeConfig> nodes;  ///< empty: one node with all miners
    std::vector<GraphLinkConfig> links;
    std::vector<GraphRouteConfig> routes;
    std::optional<TcpConfig> tcp = TcpConfig{};  ///< absent: transfers are plain fluids
    std::optional<TopologyConfig> topology{};  ///< adds its nodes and links to those above
    static const config::ObjectDescription& description();
  };
  explicit Graph(const Options& options);

  [[nodiscard]] const LinkConfig& link() const override { return link_; }
  [[nodiscard]] bool states_latency() const override;
  [[nodiscard]] bool supports_rings() const override { return false; }
  [[nodiscard]] const TcpConfig* tcp() const override { return options_.tcp ? &*options_.tcp : nullptr; }
  [[nodiscard]] std::uint32_t servers() const override { return options_.hub.servers.value_or(1); }
  [[nodiscard]] std::vector<std::string> places() const override;
  [[nodiscard]] std::vector<std::uint32_t> place_of_nodes(const LinkColumns& links) const override;

 private:
  [[nodiscard]] std::unique_ptr<Network> do_build(const LinkColumns& links) const override;

  Options options_;
  LinkConfig link_;
};

}  // namespace stakemine::network
