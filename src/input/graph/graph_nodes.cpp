// SPDX-License-Identifier: Apache-2.0
/// The names of a graph's nodes, and the nodes as a table.
#include "input/graph/graph_file.hpp"
#include "input/table/json_table.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/core.h>

namespace stakemine::config {
namespace {

std::string_view label_of_node(const GraphItem& node) {
  for (const std::string_view name : {"label", "name"})
    if (const std::string_view text = node.text(name); !text.empty()) return text;
  return node.text("id");
}

}  // namespace

std::string UniqueNames::operator()(std::string name) {
  for (std::size_t uses = ++uses_[name]; uses > 1; uses = ++uses_[name]) name += fmt::format(" ({})", uses);
  return name;
}

std::vector<std::string> names_of_nodes(const GraphFile& graph) {
  constexpr std::size_t kLongestName = 256;
  std::map<std::string_view, std::size_t> uses;
  for (const GraphItem& node : graph.nodes) ++uses[label_of_node(node)];
  UniqueNames unique;
  std::vector<std::string> names;
  for (const GraphItem& node : graph.nodes) {
    const std::string_view id = node.text("id"), label = label_of_node(node);
    if (std::max(id.size(), label.size()) > kLongestName)
      graph.refuse(node.line, fmt::format("a node's name has more than {} bytes; shorten it", kLongestName));
    names.push_back(unique(uses[label] > 1 ? fmt::format("{} #{}", label, id) : std::string{label}));
  }
  return names;
}

TextFile csv_of_nodes(const GraphFile& graph) {
  if (graph.nodes.empty()) graph.refuse(1, "has no nodes; expected at least one");
  const std::vector<std::string> names = names_of_nodes(graph);
  Value::Array rows;
  for (const GraphItem& node : graph.nodes) {
    Value row = Value::make_object({{"node", names[rows.size()]}});
    for (const auto& [name, text] : node.attributes)
      if (row.find(name) == nullptr) row.set(name, text);
    rows.push_back(std::move(row));
  }
  return csv_of_objects(graph.path, rows);
}

}  // namespace stakemine::config
