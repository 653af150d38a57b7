// SPDX-License-Identifier: Apache-2.0
/// Reads GraphML with Expat. No entity is fetched or expanded.
#include "input/graph/graph_file.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>
#include <cstdint>
#include <exception>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <expat.h>
#include <fmt/format.h>

namespace stakemine::config {
namespace {

std::string graphml_attribute(const char** attributes, std::string_view name) {
  for (; *attributes != nullptr; attributes += 2)
    if (name == attributes[0]) return attributes[1];
  return {};
}

class GraphmlParser {
 public:
  explicit GraphmlParser(GraphFile& graph) : graph_(graph) {
    if (parser_ == nullptr) throw std::bad_alloc{};
    XML_SetUserData(parser_.get(), this);
    XML_SetElementHandler(parser_.get(), call<&GraphmlParser::begin, const char*, const char**>,
                          [](void* self, const char*) { call<&GraphmlParser::end>(self); });
    XML_SetCharacterDataHandler(parser_.get(), call<&GraphmlParser::add_text, const char*, int>);
    XML_SetStartDoctypeDeclHandler(parser_.get(), [](void* self, const char*, const char*, const char*, int declares) {
      if (declares != 0) call<&GraphmlParser::refuse_declarations>(self);
    });
  }

  void read(std::string_view text) {
    // Expat refuses empty lines before the XML declaration.
    const std::size_t start = std::min(text.find('<'), text.size());
    lines_before_ = static_cast<std::uint64_t>(std::ranges::count(text.substr(0, start), '\n'));
    const XML_Status status = XML_Parse(parser_.get(), text.data() + start, static_cast<int>(text.size() - start), 1);
    if (failure_) std::rethrow_exception(failure_);
    if (status != XML_STATUS_OK)
      graph_.refuse(line(), fmt::format("is not valid XML: {}; correct this line, or export the graph again",
                                        XML_ErrorString(XML_GetErrorCode(parser_.get()))));
  }

 private:
  struct Key {
    std::string name, owner, fallback;
  };

  // An exception must not pass through Expat.
  template <auto Handler, class... Arguments>
  static void call(void* data, Arguments... arguments) {
    auto& self = *static_cast<GraphmlParser*>(data);
    try {
      if (!self.failure_) (self.*Handler)(arguments...);
    } catch (...) {
      self.failure_ = std::current_exception();
      XML_StopParser(self.parser_.get(), 0);
    }
  }

  [[nodiscard]] std::uint64_t line() const { return lines_before_ + XML_GetCurrentLineNumber(parser_.get()); }

  void refuse_declarations() const {
    graph_.refuse(line(), "declares entities or other markup, which is not read; remove the DOCTYPE");
  }

  void check_tag(const std::string& tag) {
    if (open_.empty() && tag == "platform")
      graph_.refuse(
          line(),
          R"(is a platform of SimGrid, which is not read; list its links in a table with the columns "from", "to", )"
          R"("bandwidth" and "latency")");
    if (open_.empty() && tag != "graphml")
      graph_.refuse(line(), "is XML or HTML, but not GraphML; export the graph as GraphML or GML");
    if (open_.size() == GraphFile::kMaxDepth)
      graph_.refuse(line(), fmt::format("nests more than {} tags; export the graph again", GraphFile::kMaxDepth));
    if (tag == "hyperedge") graph_.refuse(line(), "has a hyperedge; replace it by a node with a link to each end");
    if (tag == "graph" && std::exchange(has_graph_, true))
      graph_.refuse(line(), "has a second or nested graph; export one graph without groups");
    if (tag == "key" && keys_.size() == 4 * GraphFile::kMaxAttributes)
      graph_.refuse(line(), fmt::format("has more than {} keys; remove those that you do not need", keys_.size()));
  }

  void begin(const char* name, const char** attributes) {
    std::string_view local = name;
    if (open_.empty()) prefix_ = local.substr(0, local.find(':') + 1);
    if (local.starts_with(prefix_)) local.remove_prefix(prefix_.size());
    const std::string tag = name_key(local);
    check_tag(tag);
    open_.push_back(tag);
    const auto given = [&](std::string_view key) { return graphml_attribute(attributes, key); };
    if (tag == "graph") graph_.is_directed = given("edgedefault") == "directed";
    if (tag == "key") {
      key_ = given("id");
      keys_[key_] = {given("attr.name"), given("for"), ""};
    }
    if (tag == "data") key_ = given("key");
    if (tag == "data" || tag == "default" || tag == kDrawnLabel) text_.clear();
    if (open_.size() != kItemDepth || (tag != "node" && tag != "edge")) return;
    item_ = tag == "node" ? &graph_.add_node(line()) : &graph_.add_link(line());
    for (const char* key : {"id", "source", "target", "directed"}) graph_.add_attribute(*item_, key, given(key));
  }

  void end() {
    const std::string& tag = open_.back();
    if (tag == "default" || tag == "data") {
      const auto key = keys_.find(key_);
      const bool is_named = key != keys_.end() && !key->second.name.empty();
      if (tag == "default" && is_named) key->second.fallback = text_;
      if (tag == "data" && item_ != nullptr) graph_.add_attribute(*item_, is_named ? key->second.name : key_, text_);
    }
    if (tag == kDrawnLabel && item_ != nullptr && drawn_label_.empty()) drawn_label_ = text_;
    if (open_.size() == kItemDepth && item_ != nullptr) {
      graph_.add_attribute(*item_, "name", std::exchange(drawn_label_, {}));
      // The first attribute of a name counts, so defaults come last.
      for (const auto& [id, key] : keys_)
        if (key.owner == tag || key.owner == "all" || key.owner.empty())
          graph_.add_attribute(*item_, key.name, key.fallback);
      item_ = nullptr;
    }
    open_.pop_back();
  }

  void add_text(const char* text, int length) { text_.append(text, static_cast<std::size_t>(length)); }

  static constexpr std::size_t kItemDepth = 3;
  static constexpr std::string_view kDrawnLabel = "ynodelabel";  // yEd keeps the name of a node in its drawing.
  // The text has been converted, whatever encoding it declares.
  std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser_{XML_ParserCreate("UTF-8"), &XML_ParserFree};
  GraphFile& graph_;
  std::map<std::string, Key> keys_;
  std::vector<std::string> open_;
  std::string prefix_;  // of GraphML's tags, such as "ns0:"
  std::string key_, text_, drawn_label_;
  GraphItem* item_ = nullptr;
  std::uint64_t lines_before_ = 0;
  bool has_graph_ = false;
  std::exception_ptr failure_;
};

}  // namespace

void read_graphml(std::string_view text, GraphFile& graph) {
  GraphmlParser{graph}.read(text);
}

}  // namespace stakemine::config
