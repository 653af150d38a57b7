// SPDX-License-Identifier: Apache-2.0
// Reads the edge lists that NetworkX writes by default: two nodes and a Python dictionary on each line.
#include "input/graph/graph_file.hpp"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace stakemine::config {
namespace {

std::string_view without_ends(std::string_view text, std::string_view ends = " \t\r") {
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(ends)));
  return text.substr(0, text.find_last_not_of(ends) + 1);
}

// Removes the text up to a position, and the character there.
std::string_view take_up_to(std::size_t end, std::string_view& text) {
  const std::string_view taken = text.substr(0, end);
  text.remove_prefix(std::min(text.size(), taken.size() + 1));
  return without_ends(taken);
}

// The first of these characters outside quotes and brackets.
std::size_t find_outside(std::string_view text, std::string_view wanted) {
  std::size_t depth = 0;
  char quote = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto is_in = [&](std::string_view set) { return set.find(text[at]) != std::string_view::npos; };
    if (quote != 0) {
      if (text[at] == quote) quote = 0;
      if (text[at] == '\\') ++at;
    } else if (is_in("'\"") && (at == 0 || text[at - 1] == ' ' || text[at - 1] == ':' || depth > 0)) {
      quote = text[at];
    } else if (is_in("([{")) {
      ++depth;
    } else if (depth > 0) {
      depth -= is_in(")]}") ? 1 : 0;
    } else if (is_in(wanted)) {
      return at;
    }
  }
  return std::string_view::npos;
}

// NumPy 2 writes its numbers as np.float64(1.5).
std::string_view text_of_literal(std::string_view literal) {
  if (literal.starts_with("np.") && literal.ends_with(')'))
    literal = without_ends(literal.substr(literal.find('(') + 1), ")");
  return literal == "None" ? "" : without_ends(literal, "'\"");
}

struct DictionaryEdge {
  std::string_view from, to, entries;
};

std::optional<DictionaryEdge> parse_dictionary_edge(std::string_view line) {
  const std::size_t brace = line.find('{');
  if (brace == std::string_view::npos || brace == 0 || !line.ends_with('}')) return std::nullopt;
  const std::string_view separator = line.substr(brace - 1, 1);
  if (separator.find_first_of(" \t,;|") != 0) return std::nullopt;
  std::string_view ends = without_ends(line.substr(0, brace - 1));
  const std::string_view from = take_up_to(find_outside(ends, separator), ends), to = without_ends(ends);
  if (from.empty() || to.empty() || find_outside(to, separator) != std::string_view::npos) return std::nullopt;
  return DictionaryEdge{from, to, without_ends(line.substr(brace + 1, line.size() - brace - 2))};
}

}  // namespace

bool begins_with_dictionary_edge(std::string_view head) {
  while (!head.empty())
    if (const std::string_view line = take_up_to(head.find('\n'), head); !line.empty() && !line.starts_with('#'))
      return line.ends_with('}') && line.find_first_of("[{") > 0 &&
             (parse_dictionary_edge(line) || line.find(" {'") != std::string_view::npos);
  return false;
}

void read_dictionary_edges(std::string_view text, GraphFile& graph) {
  graph.is_directed = true;
  for (std::uint64_t number = 1; !text.empty(); ++number) {
    const std::string_view line = take_up_to(text.find('\n'), text);
    if (line.empty() || line.starts_with('#')) continue;
    const std::optional<DictionaryEdge> edge = parse_dictionary_edge(line);
    if (!edge)
      graph.refuse(number,
                   R"(expected two nodes and a dictionary; if names have spaces, write the list with delimiter=";")");
    GraphItem& link = graph.add_link(number);
    graph.add_attribute(link, "source", edge->from);
    graph.add_attribute(link, "target", edge->to);
    for (std::string_view entries = edge->entries; !entries.empty();) {
      std::string_view entry = take_up_to(find_outside(entries, ","), entries);
      const std::string_view key = text_of_literal(take_up_to(find_outside(entry, ":"), entry));
      if (key.empty() || entry.empty()) graph.refuse(number, "the dictionary cannot be read; expected {'latency': 5}");
      graph.add_attribute(link, key, text_of_literal(without_ends(entry)));
    }
  }
}

}  // namespace stakemine::config
