// SPDX-License-Identifier: Apache-2.0
/// A file with the nodes and links of a graph: GraphML, GML, node-link JSON, or a table with one link in each row.
#pragma once

#include "stakemine/input/input_file.hpp"
#include "stakemine/input/table_format.hpp"
#include "stakemine/input/value.hpp"

#include <memory>
#include <optional>
#include <string>

namespace stakemine::network {

struct Topology;

/// Members that end in `_key` name an attribute of the links. If one is absent, the usual names are tried.
struct TopologyConfig {
  std::optional<config::InputFile> path{};
  std::optional<config::Value> graph{};          ///< node-link JSON in place of a file
  double bandwidth_bps = 1e9, latency_s = 1e-3;  ///< of links for which the file has none
  std::optional<std::string> bandwidth_key{}, latency_key{}, length_key{};
  std::optional<std::string> bandwidth_unit{}, latency_unit{}, length_unit{};  ///< of numbers that have none
  std::optional<bool> round_trip{};  ///< true: the file's latencies are halved
  /// These two bound the values of all links after the routes have been chosen.
  std::optional<double> minimum_bandwidth_bps{}, maximum_latency_s{};
  std::optional<config::TableFormat> format{};
  std::shared_ptr<const Topology> content{};  ///< set when a config is read; null: each use reads the file
  static const config::ObjectDescription& description();
};

}  // namespace stakemine::network
