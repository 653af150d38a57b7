// SPDX-License-Identifier: Apache-2.0
/// Joins the typed parts of a graph with its topology file.
#pragma once

#include "stakemine/config/codec.hpp"

#include "network/graph_routes.hpp"
#include "network/readers/topology.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::network {

/// The typed nodes and links, and after them those of the topology. The hub is at the topology's first node by default.
[[nodiscard]] Graph::Options with_topology(Graph::Options options);

/// Checks what is typed against the topology, and writes the note about it. \param whole from with_topology().
void check_topology(const Graph::Options& typed, const Graph::Options& whole, const GraphRoutes& routes,
                    const config::ReportError& report_error);

/// A graph as a run uses it.
struct WholeGraph {
  /// \param typed have passed their checks.
  explicit WholeGraph(const Graph::Options& typed);

  /// As NetworkModel::place_of_nodes().
  [[nodiscard]] std::vector<std::uint32_t> place(const LinkColumns& nodes) const;
  /// [links] whether a route has the link.
  [[nodiscard]] std::vector<bool> used_links() const;

  Graph::Options options;  ///< with the topology and its bounds
  GraphRoutes routes;
};

}  // namespace stakemine::network

namespace stakemine::config {

/// Reads the file together with its options.
template <>
struct Codec<std::optional<network::TopologyConfig>> : Codec<network::TopologyConfig> {
  using Optional = std::optional<network::TopologyConfig>;
  static void read(Optional& out, const Value& value, const FieldOptions& options, Reader& reader);
  static void write(const Optional& value, const FieldOptions& options, JsonWriter& writer) {
    if (value) {
      Codec<network::TopologyConfig>::write(*value, options, writer);
    } else {
      writer.null();
    }
  }
  static bool present(const Optional& value) { return value.has_value(); }
};

}  // namespace stakemine::config
