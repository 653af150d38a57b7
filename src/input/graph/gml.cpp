// SPDX-License-Identifier: Apache-2.0
/// Reads the Graph Modelling Language (Himsolt 1997).
#include "input/graph/graph_file.hpp"
#include "input/text/cell_text.hpp"
#include "input/text/code_points.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace stakemine::config {
namespace {

// GML writes the characters U+00A0 to U+00FF with the names that HTML has for them. Returns 0 for any other name.
std::uint32_t latin_character(std::string_view name) {
  constexpr std::string_view kNames =
      " nbsp iexcl cent pound curren yen brvbar sect uml copy ordf laquo not shy reg macr deg plusmn sup2 sup3 acute "
      "micro para middot cedil sup1 ordm raquo frac14 frac12 frac34 iquest Agrave Aacute Acirc Atilde Auml Aring AElig "
      "Ccedil Egrave Eacute Ecirc Euml Igrave Iacute Icirc Iuml ETH Ntilde Ograve Oacute Ocirc Otilde Ouml times "
      "Oslash Ugrave Uacute Ucirc Uuml Yacute THORN szlig agrave aacute acirc atilde auml aring aelig ccedil egrave "
      "eacute ecirc euml igrave iacute icirc iuml eth ntilde ograve oacute ocirc otilde ouml divide oslash ugrave "
      "uacute ucirc uuml yacute thorn yuml ";
  static_assert(std::ranges::count(kNames, ' ') == 0x100 - 0xA0 + 1);
  const std::size_t position = kNames.find(fmt::format(" {} ", name));
  if (position == std::string_view::npos || name.find(' ') != std::string_view::npos) return 0;
  return 0xA0 + static_cast<std::uint32_t>(std::ranges::count(kNames.substr(0, position), ' '));
}

// Empty unless the name is one of XML's five or of Latin-1, or the number of a character.
std::string character_of_entity(std::string_view name) {
  for (const auto& [known, text] : {std::pair{"amp", "&"}, {"lt", "<"}, {"gt", ">"}, {"quot", "\""}, {"apos", "'"}})
    if (name == known) return text;
  std::uint32_t code = latin_character(name);
  if (name.starts_with('#')) {
    const bool is_hex = name.starts_with("#x");
    name.remove_prefix(is_hex ? 2 : 1);
    const char* const end = name.data() + name.size();
    if (std::from_chars(name.data(), end, code, is_hex ? 16 : 10).ptr != end) return {};
  }
  if (code == 0 || code > 0x10FFFF || (code >= 0xD800 && code < 0xE000)) return {};
  std::string character;
  append_utf8(code, character);
  return character;
}

std::string without_entities(std::string_view text) {
  constexpr std::size_t kLongestEntity = 10;
  std::string plain;
  while (!text.empty()) {
    const std::size_t end = text.front() == '&' ? text.substr(0, kLongestEntity).find(';') : std::string_view::npos;
    const std::string character = end == std::string_view::npos ? "" : character_of_entity(text.substr(1, end - 1));
    plain += character.empty() ? text.substr(0, 1) : std::string_view{character};
    text.remove_prefix(character.empty() ? 1 : end + 1);
  }
  return plain;
}

class GmlParser {
 public:
  GmlParser(std::string_view text, GraphFile& graph) : rest_(text), graph_(graph) {}

  void read() {
    for (std::string_view key = token(); !key.empty(); key = token()) {
      if (key == "]" && !open_.empty()) {
        open_.pop_back();
        if (open_.size() < 2) item_ = nullptr;
        continue;
      }
      const std::string_view value = token();
      if (key.find_first_of("[]\"") == 0 || value.empty() || value == "]")
        graph_.refuse(line_, fmt::format("is not GML near {}; expected a key and its value, with texts in quotes",
                                         shown_text(key)));
      if (value == "[") {
        open_list(name_key(key));
      } else {
        take_value(key, value);
      }
    }
    if (!open_.empty()) graph_.refuse(line_, R"(ends before its last "]"; copy or download the file again)");
  }

 private:
  void open_list(std::string key) {
    if (open_.size() == GraphFile::kMaxDepth)
      graph_.refuse(line_, fmt::format(R"(nests more than {} lists; close each with "]")", GraphFile::kMaxDepth));
    if (open_.empty() && key == "graph" && std::exchange(has_graph_, true))
      graph_.refuse(line_, "has a second graph; save each in a file of its own");
    if (open_.size() == 1 && key == "node") item_ = &graph_.add_node(line_);
    if (open_.size() == 1 && key == "edge") item_ = &graph_.add_link(line_);
    open_.push_back(std::move(key));
  }

  void take_value(std::string_view key, std::string_view value) {
    if (value.starts_with('"')) value = value.substr(1, value.size() - 2);
    if (open_.size() == 1 && name_key(key) == "directed") graph_.is_directed = value == "1";
    if (item_ != nullptr && (open_.size() == 2 || (open_.back() == "graphics" && (key == "x" || key == "y"))))
      graph_.add_attribute(*item_, key, without_entities(value));
  }

  std::string_view take(std::size_t bytes) {
    const std::string_view taken = rest_.substr(0, bytes);
    line_ += static_cast<std::uint64_t>(std::max(std::ranges::count(taken, '\n'), std::ranges::count(taken, '\r')));
    rest_.remove_prefix(taken.size());
    return taken;
  }

  // A bracket, a word, or a text with its quotes; empty at the end.
  std::string_view token() {
    for (;; take(rest_.find_first_of("\r\n"))) {
      take(rest_.find_first_not_of(" \t\r\n"));
      if (!rest_.starts_with('#')) break;
    }
    if (!rest_.starts_with('"')) return take(std::max<std::size_t>(1, rest_.find_first_of(" \t\r\n[]\"")));
    const std::size_t end = rest_.find('"', 1);
    if (end == std::string_view::npos) graph_.refuse(line_, "a text never ends; add its closing quote");
    return take(end + 1);
  }

  std::string_view rest_;
  GraphFile& graph_;
  std::uint64_t line_ = 1;
  std::vector<std::string> open_;  // the keys of the open lists
  GraphItem* item_ = nullptr;
  bool has_graph_ = false;
};

}  // namespace

void read_gml(std::string_view text, GraphFile& graph) {
  GmlParser{text, graph}.read();
}

}  // namespace stakemine::config
