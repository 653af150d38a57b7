// SPDX-License-Identifier: Apache-2.0
/// Reads the nodes and links of GraphML, GML, node-link JSON and edge lists as texts, without giving them a meaning.
#pragma once

#include "stakemine/input/table_format.hpp"
#include "stakemine/input/text_file.hpp"
#include "stakemine/input/value.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::config {

class TableReader;

/// A node with "id", or a link with "source" and "target", and perhaps its own "directed".
struct GraphItem {
  std::uint64_t line = 0;
  std::vector<std::pair<std::string, std::string>> attributes{};  ///< the names as in the file, with their texts

  /// The text of the first attribute with the same name_key(); empty if there is none.
  [[nodiscard]] std::string_view text(std::string_view name) const;
};

struct GraphFile {
  static constexpr std::size_t kMaxNodes = 100'000, kMaxLinks = 500'000, kMaxDepth = 64, kMaxAttributes = 256;
  static constexpr std::size_t kMaxAttributeBytes = std::size_t{512} << 20;

  std::string path{};
  std::vector<GraphItem> nodes{}, links{};  ///< an edge list has no nodes
  bool is_directed = false;                 ///< a link may be listed once for each direction
  std::size_t attribute_bytes = 0;          ///< the memory of all attributes

  // These three throw a UserError at the limits above.
  GraphItem& add_node(std::uint64_t line);
  GraphItem& add_link(std::uint64_t line);
  void add_attribute(GraphItem& item, std::string_view name, std::string_view text);
  [[noreturn]] void refuse(std::uint64_t line, std::string_view what) const;
};

/// Finds the format from the content. \throws UserError `file:line: …`
[[nodiscard]] GraphFile read_graph_file(const std::string& path, const TableFormat& format);

/// Whether the text is GraphML or GML.
[[nodiscard]] bool begins_like_graph_markup(const ByteSource& bytes);
/// Whether a regular file has a graph in another form than a table.
[[nodiscard]] bool is_graph_document(const std::string& path, const TableFormat& format);
/// Whether each row of a table is a pair of nodes, and no example to learn from.
[[nodiscard]] bool looks_like_edge_list(const TableReader& table, TableFormat format);
/// The format, which also says that a table of pairs has no header if its first line is a pair.
[[nodiscard]] TableFormat format_of_pairs(const std::string& path, TableFormat format);
/// The key "links" or "edges" of a JSON object that has further tables of objects, but is no node-link JSON.
[[nodiscard]] std::optional<std::string> links_among_lists(const std::string& path, const TableFormat& format);

/// Gives a repeated name the end " (2)", " (3)" and so on.
class UniqueNames {
 public:
  std::string operator()(std::string name);

 private:
  std::map<std::string, std::size_t> uses_;
};

/// [nodes] their labels, with their ids if labels repeat. \throws UserError for a name that is too long.
[[nodiscard]] std::vector<std::string> names_of_nodes(const GraphFile& graph);
/// A table with a row for each node: its name in the column "node", and its attributes.
[[nodiscard]] TextFile csv_of_nodes(const GraphFile& graph);

void read_graphml(std::string_view text, GraphFile& graph);
void read_dictionary_edges(std::string_view text, GraphFile& graph);
void read_gml(std::string_view text, GraphFile& graph);
void read_node_link(const Value& document, GraphFile& graph);

/// Whether the first line is like NetworkX's `a b {'latency': 5}`.
[[nodiscard]] bool begins_with_dictionary_edge(std::string_view head);

}  // namespace stakemine::config
