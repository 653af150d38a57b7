// SPDX-License-Identifier: Apache-2.0
/// Finds the routes from the hub's node to all other nodes of a graph.
#pragma once

#include "network/graph.hpp"

namespace stakemine::network {

/// A link of a route, and whether it is used from its `from` to its `to`.
struct GraphStep {
  std::size_t link = 0;
  bool forward = true;
};

/// The route to each node, [nodes]; empty if the node cannot be reached.
using GraphRoutes = std::vector<std::optional<std::vector<GraphStep>>>;

/// Returns the configured routes, and the shortest ones to all other nodes. Reports invalid routes through
/// `report_error`. The names of nodes and links must be valid.
[[nodiscard]] GraphRoutes graph_routes(const Graph::Options& options, const config::ReportError& report_error);
[[nodiscard]] std::size_t hub_node(const Graph::Options& options);

}  // namespace stakemine::network
