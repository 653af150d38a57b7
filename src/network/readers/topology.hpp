// SPDX-License-Identifier: Apache-2.0
/// The nodes and links of a topology file, with their latencies and bandwidths.
#pragma once

#include "network/graph.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace stakemine::network {

struct TopologyNode {
  std::string name{};  ///< its label, with its id if labels repeat
  std::optional<double> x{}, y{};
  bool has_degrees = false;  ///< x and y are longitude and latitude
  bool is_waypoint = false;  ///< a bend of a cable, where no miner belongs
};

struct Topology {
  std::string source{};                  ///< names the file in messages
  std::vector<TopologyNode> nodes{};     ///< in the order of the file; at least one
  std::vector<GraphLinkConfig> links{};  ///< by their ends, so that the file's order of links decides no route
  std::vector<std::string> remarks{};    ///< clauses about defaults, and about what was left out
  bool departs_from_file = false;        ///< a remark is about values that were replaced, left out or made up
  /// [links] whether the file gives no value, so that the link has that of the options.
  std::vector<bool> lacks_bandwidth{}, lacks_latency{};
  std::string host_bandwidth_key{};  ///< an attribute of the nodes with their own bandwidth; empty: none
};

/// Returns the content, which is read unless the options have it. \throws UserError `file:line: …`
[[nodiscard]] std::shared_ptr<const Topology> load_topology(const TopologyConfig& options);

}  // namespace stakemine::network
