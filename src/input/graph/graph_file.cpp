// SPDX-License-Identifier: Apache-2.0
#include "input/graph/graph_file.hpp"

#include "stakemine/input/input_file.hpp"

#include "core/input_notes.hpp"
#include "core/interruption.hpp"
#include "input/json/data_json.hpp"
#include "input/json/json.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/commented_rows.hpp"
#include "input/table/json_shapes.hpp"
#include "input/table/json_table.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/table/stated_columns.hpp"
#include "input/table/table_reader.hpp"
#include "input/table/table_units.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace stakemine::config {
namespace {

// "graph [" at the beginning of a line.
bool begins_like_gml(std::string head) {
  constexpr std::string_view kWord = "graph";
  for (char& byte : head)
    if (byte >= 'A' && byte <= 'Z') byte = static_cast<char>(byte - 'A' + 'a');
  for (std::size_t at = head.find(kWord); at != std::string::npos; at = head.find(kWord, at + 1)) {
    const std::size_t next = head.find_first_not_of(" \t\r\n", at + kWord.size());
    if ((at == 0 || head[at - 1] == '\n' || head[at - 1] == '\r') && next != std::string::npos && head[next] == '[')
      return true;
  }
  return false;
}

// Both ends of links are nodes, so the two columns have texts in common. A first row of nodes is no header.
bool has_common_ends(const TableReader& table, EndColumns ends) {
  std::set<std::string_view> sources;
  for (const auto& row : table.sample()) sources.insert(row[ends.from]);
  return std::ranges::any_of(table.sample(), [&](const auto& row) { return sources.contains(row[ends.to]); });
}

bool has_link_as_header(const TableReader& table) {
  if (table.header().size() < 2 || end_columns(table.header())) return false;
  const auto is_in_header = [&](const std::string& text) {
    return text == table.header()[0] || text == table.header()[1];
  };
  return std::ranges::any_of(table.sample(),
                             [&](const auto& row) { return is_in_header(row[0]) || is_in_header(row[1]); });
}

void read_edge_list(const TableFormat& format, GraphFile& graph) {
  TableReader table{graph.path, {.text = {.format = format_of_pairs(graph.path, format)}}};
  if (table.header().size() < 2)
    graph.refuse(
        1, R"(is no topology; expected GraphML, GML, node-link JSON, or a table with the columns "from" and "to")");
  const auto [from, to] = end_columns(table.header()).value_or(EndColumns{0, 1});
  if (!end_columns(table.header()) && table.header().size() > 2 && table.header()[1] != "column_2")
    warn_of_input(graph.path,
                  fmt::format(R"(the first two columns, "{}" and "{}", are taken for the ends of the links; to state )"
                              R"(the ends, call their columns "from" and "to")",
                              shown_text(table.header()[0]), shown_text(table.header()[1])));
  graph.is_directed = true;
  for (LinkRows rows{table, {from, to}}; rows.next();) {
    GraphItem& link = graph.add_link(table.line());
    graph.add_attribute(link, "source", table.text(from));
    graph.add_attribute(link, "target", table.text(to));
    for (std::size_t column = 0; column < table.header().size(); ++column) {
      if (column == from || column == to) continue;
      const std::string& name = table.header()[column];
      const bool is_text = name_key(name) == "name" || name_key(name) == "id";
      const auto number = is_text ? std::nullopt : table.number_with_unit(column);
      graph.add_attribute(
          link, name, number ? fmt::format("{} {}", number->number, number->unit) : std::string{table.text(column)});
    }
  }
}

// Numbered nodes count from 0 or 1 with few gaps, no link leads to its own source, and none is listed twice. Two
// features of a table to learn from hardly have all these properties.
bool has_numbered_ends(const TableReader& table) {
  constexpr std::size_t kManyRows = 900;  // The sample of a long list has only some of the nodes.
  std::set<double> nodes;
  std::vector<double> sources;
  std::set<std::pair<double, double>> links;
  for (const auto& row : table.sample()) {
    if (row[0].starts_with('#')) continue;
    if ((row[0] + row[1]).find_first_not_of("0123456789") != std::string::npos) return false;
    const auto from = table.parse(0, row[0]), to = table.parse(1, row[1]);
    if (!from || !to || from == to || !links.emplace(*from, *to).second) return false;
    nodes.insert({*from, *to});
    sources.push_back(*from);
  }
  if (links.empty()) return false;
  const bool is_sorted = std::ranges::is_sorted(sources);
  const bool is_star = links.begin()->first == links.rbegin()->first;
  return *nodes.begin() <= 1 && (is_star || has_common_ends(table, {0, 1})) &&
         (*nodes.rbegin() <= 1.25 * static_cast<double>(nodes.size()) || (is_sorted && links.size() > kManyRows));
}

const Value* links_of_document(const Value& document) {
  const Value* const links = document.find("links") != nullptr ? document.find("links") : document.find("edges");
  const Value* const nodes = document.find("nodes");
  return links != nullptr && links->is_array() && nodes != nullptr && nodes->is_array() ? links : nullptr;
}

// Whether the value is a list of objects whose keys name two ends, such as "from" and "to".
bool is_table_of_links(const Value* list) {
  if (list == nullptr || !is_list_of_objects(*list)) return false;
  std::vector<std::string> keys;
  for (const Entry& entry : list->array().front().object()) keys.push_back(entry.key);
  return end_columns(keys).has_value();
}

bool has_table_of_links(const Value& value) {
  return is_table_of_links(&value) ||
         (value.is_object() && std::ranges::any_of(value.object(), has_table_of_links, &Entry::value));
}

// Node-link JSON has objects as nodes, and calls the ends of its links "source" and "target".
bool is_node_link(const Value& document) {
  const Value* const links = links_of_document(document);
  if (links == nullptr) return false;
  if (!is_table_of_links(links)) return true;
  const auto is_source = [](const Entry& entry) { return name_key(entry.key) == "source"; };
  return std::ranges::all_of(document.find("nodes")->array(), &Value::is_object) &&
         std::ranges::any_of(links->array().front().object(), is_source);
}

// The key "links" or "edges" of a document that is no node-link JSON, if it has a list.
std::optional<std::string> key_of_plain_links(const Value& document) {
  if (is_node_link(document)) return std::nullopt;
  for (const char* const key : {"links", "edges"})
    if (is_table_of_links(document.find(key))) return key;
  return std::nullopt;
}

void find_keyed_links(const Value& value, const std::string& name, std::vector<std::string>& names) {
  if (!value.is_object() || name.size() > kLongestJsonName) return;
  if (has_keyed_links(value)) {
    names.push_back(name);
    return;
  }
  for (const Entry& entry : value.object())
    find_keyed_links(entry.value, name.empty() ? entry.key : name + "." + entry.key, names);
}

// The name of the only object that has a link under each key. Nothing if the document has a list of links.
std::optional<std::string> name_of_keyed_links(const Value& document) {
  if (is_node_link(document) || has_table_of_links(document)) return std::nullopt;
  std::vector<std::string> names;
  find_keyed_links(document, "", names);
  return names.size() == 1 ? std::optional{names.front()} : std::nullopt;
}

// Nothing for JSON Lines, which only the reader of tables understands.
std::optional<Value> single_document(const std::string& text, const std::string& path) {
  const std::size_t end = text.find_first_of("\r\n"), next = text.find_first_not_of("\r\n", end);
  if (next != std::string::npos && text[end - 1] == '}' && text[next] == '{') return std::nullopt;
  return parse_data_json(text, path);
}

void copy_json_item(const Value& value, GraphItem& item, GraphFile& graph) {
  if (!value.is_object())
    graph.refuse(value.line, fmt::format("a node or link is {}; expected an object", value.kind()));
  for (const Entry& entry : value.object()) {
    if (entry.key == "pos" && entry.value.is_array() && entry.value.array().size() >= 2) {
      graph.add_attribute(item, "x", text_of_value(entry.value.array()[0]));
      graph.add_attribute(item, "y", text_of_value(entry.value.array()[1]));
    } else if (!entry.value.is_object()) {
      graph.add_attribute(item, entry.key, text_of_value(entry.value));
    }
  }
}

// Whether a table whose header names the two ends of a link really lists links.
bool lists_links_between(const TableReader& table, EndColumns ends) {
  constexpr std::size_t kFewColumns = 8;
  const std::vector<std::string>& header = table.header();
  const auto is_label = [&](const ColumnMatch& match) { return match.column != ends.to; };
  if (header.size() > kFewColumns && std::ranges::any_of(columns_for(header, ColumnRole::label), is_label))
    return false;
  for (const ColumnRole role : {ColumnRole::latency, ColumnRole::link_bandwidth})
    for (const ColumnMatch& match : columns_for(header, role))
      if (match.is_usual || !unit_in_name(header[match.column], dimension_of(role)).empty()) return true;
  // A table to learn from may have a "source" and a "target" that are both 0 or 1.
  const auto loops =
      std::ranges::count_if(table.sample(), [&](const auto& row) { return row[ends.from] == row[ends.to]; });
  const bool has_rates = column_for(header, ColumnRole::latency) || column_for(header, ColumnRole::link_bandwidth);
  return (header.size() <= kFewColumns || has_rates) && has_common_ends(table, ends) &&
         10 * loops < std::ssize(table.sample());
}

}  // namespace

std::string_view GraphItem::text(std::string_view name) const {
  for (const auto& [attribute, value] : attributes)
    if (attribute == name) return value;
  const std::string key = name_key(name);
  // The first letter spares most comparisons.
  for (const auto& [attribute, value] : attributes)
    if (!key.empty() && (attribute[0] | ' ') == (name[0] | ' ') && name_key(attribute) == key) return value;
  return {};
}

void GraphFile::refuse(std::uint64_t line, std::string_view what) const {
  throw UserError(fmt::format("{}:{}: {}", path, std::max<std::uint64_t>(line, 1), what));
}

GraphItem& GraphFile::add_node(std::uint64_t line) {
  if (nodes.size() == kMaxNodes)
    refuse(line, fmt::format("has more than {} nodes, the limit; join nodes that are close", kMaxNodes));
  return nodes.emplace_back(GraphItem{.line = line});
}

GraphItem& GraphFile::add_link(std::uint64_t line) {
  interruption_point();
  if (links.size() == kMaxLinks)
    refuse(line, fmt::format("has more than {} links, the limit; remove links that no route needs", kMaxLinks));
  return links.emplace_back(GraphItem{.line = line});
}

void GraphFile::add_attribute(GraphItem& item, std::string_view name, std::string_view text) {
  constexpr std::string_view kSpace = " \t\r\n";
  text = text.substr(0, text.find_last_not_of(kSpace) + 1);
  if (text.empty()) return;
  attribute_bytes += name.size() + text.size() + 2 * sizeof(std::string);
  if (item.attributes.size() == kMaxAttributes || attribute_bytes > kMaxAttributeBytes)
    refuse(item.line, fmt::format("passes the limit of {} attributes for a node or link, or of {} MiB for all; remove "
                                  "those that you do not need",
                                  kMaxAttributes, kMaxAttributeBytes >> 20));
  item.attributes.emplace_back(name, text.substr(text.find_first_not_of(kSpace)));
}

void read_node_link(const Value& document, GraphFile& graph) {
  const Value* const links = links_of_document(document);
  if (links == nullptr)
    graph.refuse(document.line, R"(is not node-link JSON; expected the lists "nodes", and "links" or "edges", )"
                                R"(or a list of objects with the keys "from" and "to")");
  const Value* const directed = document.find("directed");
  graph.is_directed = directed != nullptr && directed->is_bool() && directed->boolean();
  for (const Value& value : document.find("nodes")->array()) {
    GraphItem& node = graph.add_node(value.line);
    copy_json_item(value, node, graph);
    if (node.text("id").empty()) graph.add_attribute(node, "id", std::to_string(graph.nodes.size() - 1));  // as in D3
  }
  for (const Value& value : links->array()) copy_json_item(value, graph.add_link(value.line), graph);
}

namespace {

// An object that is no node-link JSON is read as a table, if it has links in a list or under keys.
// In a document, the attributes of the links take the place of columns.
void rename_attributes(const TableFormat& format, GraphFile& graph) {
  if (!format.columns) return;
  std::set<std::string> distinct;
  for (const GraphItem& link : graph.links)
    for (const auto& [name, text] : link.attributes) distinct.insert(name);
  const std::vector<std::string> names(distinct.begin(), distinct.end());
  const std::vector<std::string> renamed = with_stated_roles(graph.path, names, *format.columns);
  for (GraphItem& link : graph.links)
    for (auto& [name, text] : link.attributes)
      name = renamed[static_cast<std::size_t>(std::ranges::lower_bound(names, name) - names.begin())];
}

void read_json_object(const std::string& text, TableFormat format, GraphFile& graph) {
  if (const std::optional<Value> document = single_document(text, graph.path)) {
    format.list = key_of_plain_links(*document);
    if (!format.list) format.list = name_of_keyed_links(*document);
    if (!format.list && (is_node_link(*document) || !has_table_of_links(*document))) {
      read_node_link(*document, graph);
      rename_attributes(format, graph);
      return;
    }
  }
  read_edge_list(format, graph);
}

}  // namespace

GraphFile read_graph_file(const std::string& path, const TableFormat& format) {
  GraphFile graph{.path = path};
  const TextFile file = open_text_file(path, {.format = format});
  if (!FileStamp::of(path).is_regular)
    graph.refuse(1, "is a pipe, which can be read only once; save the topology as a file");
  const std::string head = document_head(*file.bytes);
  if (head.starts_with('<')) {
    read_graphml(document_text(*file.bytes), graph);
    rename_attributes(format, graph);
  } else if (head.starts_with('{') && !format.list) {
    read_json_object(document_text(*file.bytes), format, graph);
  } else if (begins_like_gml(head)) {
    read_gml(document_text(*file.bytes), graph);
    rename_attributes(format, graph);
  } else if (begins_with_dictionary_edge(head)) {
    read_dictionary_edges(document_text(*file.bytes), graph);
    rename_attributes(format, graph);
  } else {
    read_edge_list(format, graph);
  }
  return graph;
}

bool looks_like_edge_list(const TableReader& table, TableFormat format) {
  const std::vector<std::string>& header = table.header();
  if (header.size() < 2 || table.sample().empty()) return false;
  if (const auto ends = end_columns(header)) return lists_links_between(table, *ends);
  if (const auto& first = table.sample().front(); header.size() == 4 && header[0] == "column_1")
    return is_measurement(first[2]) && is_measurement(first[3]) && !is_measurement(first[1]) &&
           has_common_ends(table, {0, 1});
  // A first link such as "0 1 2" or "#0 1 2" is taken for a header.
  const std::size_t first_end = header[0].starts_with('#') ? 1 : 0;
  format.header_line = 0;
  format.columns.reset();
  if (header.size() <= 3 && (header[0] == "column_1" || table.parse(first_end, header[first_end])) &&
      has_numbered_ends(TableReader{table.path(), {.text = {.format = format, .extent = TextRequest::Extent::head}}}))
    return true;
  const bool has_names = !table.parse(0, table.sample().front()[0]);
  return header.size() <= 3 && has_names && (header[0] == "column_1" || has_link_as_header(table)) &&
         has_common_ends(table, {0, 1});
}

bool begins_like_graph_markup(const ByteSource& bytes) {
  const std::string head = document_head(bytes);
  return head.starts_with('<') ? head.find("graphml") != std::string::npos : begins_like_gml(head);
}

bool is_graph_document(const std::string& path, const TableFormat& format) {
  const TextFile file = open_text_file(path, {.format = format, .extent = TextRequest::Extent::head});
  const std::string head = document_head(*file.bytes);
  if (head.starts_with('{') && !format.list) {
    const std::string text = document_text(*open_text_file(path, {.format = format}).bytes);
    return text.find(R"("nodes")") != std::string::npos && text.find(R"("source")") != std::string::npos &&
           is_node_link(parse_data_json(text, path));
  }
  const bool is_simgrid = head.starts_with('<') && head.find("<platform") != std::string::npos;
  return is_simgrid || begins_like_graph_markup(*file.bytes) || begins_with_dictionary_edge(head);
}

std::optional<std::string> links_among_lists(const std::string& path, const TableFormat& format) {
  const TextFile file = open_text_file(path, {.format = format, .extent = TextRequest::Extent::head});
  if (!document_head(*file.bytes).starts_with('{')) return std::nullopt;
  try {
    const Value document = parse_data_json(document_text(*open_text_file(path, {.format = format}).bytes), path);
    if (std::ranges::count_if(document.object(), is_list_of_objects, &Entry::value) >= 2)
      if (auto key = key_of_plain_links(document)) return key;
    const auto is_table = [](const Value& part) { return is_list_of_objects(part) || has_keyed_rows(part); };
    if (std::ranges::count_if(document.object(), is_table, &Entry::value) < 2) return std::nullopt;
    const std::optional<std::string> name = name_of_keyed_links(document);
    return name == "links" || name == "edges" ? name : std::nullopt;
  } catch (const UserError&) {
    return std::nullopt;  // The reader of the table will say why.
  }
}

TableFormat format_of_pairs(const std::string& path, TableFormat format) {
  if (!format.header_line && has_link_as_header(TableReader{path, {.text = {.format = format}}}))
    format.header_line = 0;
  return format;
}

}  // namespace stakemine::config
