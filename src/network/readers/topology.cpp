// SPDX-License-Identifier: Apache-2.0
#include "network/readers/topology.hpp"

#include "core/input_notes.hpp"
#include "input/table/column_roles.hpp"
#include "input/table/quantity_cells.hpp"
#include "input/text/cell_text.hpp"
#include "network/readers/link_attributes.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <numbers>
#include <numeric>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

namespace stakemine::network {
namespace {

constexpr double kLightInFibre_km_per_s = 200'000, kEarthRadius_km = 6371;

// The haversine formula.
double great_circle_km(const TopologyNode& a, const TopologyNode& b) {
  const auto radians = [](std::optional<double> degrees) { return degrees.value_or(0) * std::numbers::pi / 180; };
  const double north = std::sin((radians(b.y) - radians(a.y)) / 2), east = std::sin((radians(b.x) - radians(a.x)) / 2);
  const double square = north * north + std::cos(radians(a.y)) * std::cos(radians(b.y)) * east * east;
  return 2 * kEarthRadius_km * std::asin(std::sqrt(std::clamp(square, 0.0, 1.0)));
}

std::string_view first_text_of(const config::GraphItem& item, std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names)
    if (const std::string_view text = item.text(name); !text.empty()) return text;
  return {};
}

// A link with the values that the file gives it.
struct ListedLink {
  std::uint64_t line = 0;
  std::string name;
  std::optional<double> bandwidth_bps, latency_s, latency_of_length_s;

  [[nodiscard]] std::optional<double> latency() const { return latency_s ? latency_s : latency_of_length_s; }
};

class TopologyBuilder {
 public:
  TopologyBuilder(config::GraphFile& file, const TopologyConfig& options)
      : file_(file), options_(options), attributes_(file, options) {}

  Topology build() {
    made_.source = file_.path;
    if (file_.nodes.empty()) list_ends_as_nodes();
    if (file_.nodes.empty()) file_.refuse(1, "has no nodes; expected at least one");
    add_nodes();
    for (const config::GraphItem& link : file_.links) add_link(link);
    warn_of_repeated_measurements();
    complete_links();
    find_bandwidth_of_hosts();
    add_remarks();
    return std::move(made_);
  }

 private:
  using Ends = std::pair<std::size_t, std::size_t>;

  void list_ends_as_nodes() {
    std::set<std::string_view> seen{""};
    for (const config::GraphItem& link : file_.links)
      for (const std::string_view id : {link.text("source"), link.text("target")})
        if (seen.insert(id).second) file_.add_attribute(file_.add_node(link.line), "id", id);
    std::map<std::string, std::string_view> spellings;
    for (const std::string_view id : seen)
      if (const auto [other, is_new] = spellings.emplace(config::spelling_key(id), id); !is_new) {
        warn_of_input(file_.path, fmt::format(R"("{}" and "{}" count as two nodes; if they are one, spell it alike)",
                                              config::shown_text(other->second), config::shown_text(id)));
        return;
      }
  }

  void add_nodes() {
    std::vector<std::string> names = config::names_of_nodes(file_);
    for (const config::GraphItem& item : file_.nodes) {
      const std::string_view id = item.text("id");
      if (id.empty() || !index_.emplace(id, made_.nodes.size()).second)
        file_.refuse(item.line, fmt::format(R"(the id "{}" is empty or repeated; give each node an "id" of its own)",
                                            config::shown_text(id)));
      TopologyNode& node = made_.nodes.emplace_back();
      node.name = std::move(names[made_.nodes.size() - 1]);
      node.is_waypoint = config::name_key(item.text("type")).ends_with("waypoint");
      locate(item, node);
    }
  }

  void locate(const config::GraphItem& item, TopologyNode& node) {
    const std::string_view longitude = first_text_of(item, {"Longitude", "lon", "lng", "long"});
    node.x = attribute_number(longitude);
    node.y = attribute_number(first_text_of(item, {"Latitude", "lat"}));
    node.has_degrees = node.x && node.y && std::abs(*node.x) <= 360 && std::abs(*node.y) <= 90;
    if (node.has_degrees) return;
    if (!longitude.empty()) ++bad_coordinates_;
    node.x = attribute_number(item.text("x"));
    node.y = attribute_number(item.text("y"));
  }

  [[nodiscard]] std::size_t end_of(const config::GraphItem& link, std::string_view end) const {
    const auto found = index_.find(link.text(end));
    if (found != index_.end()) return found->second;
    file_.refuse(link.line, fmt::format(R"(the {} of a link is "{}", which is no node; expected the id of a node)", end,
                                        config::shown_text(link.text(end))));
  }

  [[nodiscard]] std::optional<double> latency_of_length(const config::GraphItem& link, const TopologyNode& a,
                                                        const TopologyNode& b) const {
    if (const auto length_km = attributes_.length_km(link)) return *length_km / kLightInFibre_km_per_s;
    if (a.has_degrees && b.has_degrees) return great_circle_km(a, b) / kLightInFibre_km_per_s;
    return std::nullopt;
  }

  void add_link(const config::GraphItem& item) {
    const std::size_t source = end_of(item, "source"), target = end_of(item, "target");
    if (source == target) {
      ++loops_;
      return;
    }
    const Ends ends = std::minmax(source, target);
    const TopologyNode &from = made_.nodes[ends.first], &to = made_.nodes[ends.second];
    ListedLink link{.line = item.line,
                    .name = std::string{item.text("name")},
                    .bandwidth_bps = attributes_.bandwidth_bps(item),
                    .latency_s = attributes_.latency_s(item),
                    .latency_of_length_s = {}};
    if (!link.latency_s) link.latency_of_length_s = latency_of_length(item, from, to);
    if (link.name.empty()) link.name = fmt::format("{}–{}", from.name, to.name);
    const bool is_directed = config::truth_of(item.text("directed")).value_or(file_.is_directed);
    if (is_directed && joins_opposite({target, source}, link)) return;
    ListedLink& added = links_.emplace(ends, std::move(link))->second;
    if (is_directed) one_way_.emplace(Ends{source, target}, &added);
  }

  // The two directions become one link with their round trip. A value that one of them lacks is that of the other.
  bool joins_opposite(const Ends& opposite, const ListedLink& link) {
    const auto found = one_way_.lower_bound(opposite);
    if (found == one_way_.end() || found->first != opposite) return false;
    ListedLink& first = *found->second;
    bool differs = false;
    const auto join = [&](std::optional<double> ListedLink::*value, double (*of_both)(double, double)) {
      const std::optional<double> there = first.*value, back = link.*value;
      differs = differs || (there && back && there != back);
      if (back) first.*value = of_both(there.value_or(*back), *back);
    };
    const auto mean = [](double a, double b) { return std::midpoint(a, b); };
    join(&ListedLink::latency_s, mean);
    if (!first.latency_s) join(&ListedLink::latency_of_length_s, mean);
    join(&ListedLink::bandwidth_bps, [](double a, double b) { return std::min(a, b); });
    unequal_ += differs ? 1 : 0;
    one_way_.erase(found);
    return true;
  }

  void complete_links() {
    config::UniqueNames unique;
    for (const auto& [ends, link] : links_) {
      made_.links.push_back({.name = unique(link.name),
                             .from = made_.nodes[ends.first].name,
                             .to = made_.nodes[ends.second].name,
                             .bandwidth_bps = link.bandwidth_bps.value_or(options_.bandwidth_bps),
                             .latency_s = link.latency().value_or(options_.latency_s)});
      made_.lacks_bandwidth.push_back(!link.bandwidth_bps);
      made_.lacks_latency.push_back(!link.latency());
      if (!link.bandwidth_bps) without_bandwidth_.insert(link.line);
      if (!link.latency()) without_latency_.insert(link.line);
    }
  }

  void find_bandwidth_of_hosts() {
    std::set<std::string> names;
    for (const config::GraphItem& node : file_.nodes)
      for (const auto& attribute : node.attributes) names.insert(attribute.first);
    const std::vector<std::string> listed(names.begin(), names.end());
    using enum config::ColumnRole;
    for (const config::ColumnRole role : {bandwidth, download, upload})
      if (const auto found = config::usual_column_for(listed, role)) made_.host_bandwidth_key = listed[*found];
  }

  // A log of pings looks like a table of links, but routes would take only the best ping of each pair.
  void warn_of_repeated_measurements() const {
    constexpr std::size_t kMaxLatencies = 4;  // Real cables between two places seldom take more ways.
    for (auto next = links_.begin(); next != links_.end();) {
      const auto first = next;
      std::set<double> latencies_s;
      for (; next != links_.end() && next->first == first->first; ++next)
        latencies_s.insert(next->second.latency().value_or(options_.latency_s));
      if (latencies_s.size() <= kMaxLatencies) continue;
      warn_of_input(
          file_.path,
          fmt::format(R"(the links between "{}" and "{}" have {} different latencies, and shortest routes use only )"
                      R"(the lowest; if these are repeated measurements, keep one mean for each pair, or get a config )"
                      R"(for them from "stakemine inspect --as pings")",
                      config::shown_text(made_.nodes[first->first.first].name),
                      config::shown_text(made_.nodes[first->first.second].name), latencies_s.size()));
      return;
    }
  }

  void add_remarks() {
    const auto of_links = [&](std::size_t count, const std::string& what) {
      if (count > 0) made_.remarks.push_back(fmt::format("{} of {} links took {}", count, made_.links.size(), what));
    };
    const auto of_gaps = [&](const std::multiset<std::uint64_t>& lines, std::string_view quantity, double value,
                             config::Dimension dimension) {
      config::LineList shown;
      for (const std::uint64_t line : lines) shown.add(line);
      const bool names_lines = !lines.empty() && lines.size() < made_.links.size() && *lines.rbegin() > 1;
      of_links(lines.size(), fmt::format("the default {} of {}{}", quantity, config::format_quantity(value, dimension),
                                         names_lines ? fmt::format(" ({})", shown.text()) : ""));
    };
    of_gaps(without_bandwidth_, "bandwidth", options_.bandwidth_bps, config::Dimension::bandwidth);
    of_gaps(without_latency_, "latency", options_.latency_s, config::Dimension::duration);
    of_links(unequal_, "the mean latency and the lower bandwidth of two unequal directions");
    if (loops_ > 0) made_.remarks.push_back(fmt::format("links from a node to itself are left out ({})", loops_));
    if (bad_coordinates_ > 0)
      made_.remarks.push_back(fmt::format("coordinates that are no degrees are left out ({})", bad_coordinates_));
    made_.remarks.insert(made_.remarks.end(), attributes_.remarks().begin(), attributes_.remarks().end());
    const TopologyConfig unset;
    made_.departs_from_file = unequal_ + loops_ + bad_coordinates_ > 0 || attributes_.leaves_some_out() ||
                              (!without_bandwidth_.empty() && options_.bandwidth_bps == unset.bandwidth_bps) ||
                              (!without_latency_.empty() && options_.latency_s == unset.latency_s);
  }

  config::GraphFile& file_;
  const TopologyConfig& options_;
  LinkAttributes attributes_;
  Topology made_;
  std::map<std::string_view, std::size_t> index_;  // of the nodes, by id
  std::multimap<Ends, ListedLink> links_;
  std::multimap<Ends, ListedLink*> one_way_;
  std::multiset<std::uint64_t> without_bandwidth_, without_latency_;  // the lines of such links
  std::size_t unequal_ = 0, loops_ = 0, bad_coordinates_ = 0;
};

}  // namespace

std::shared_ptr<const Topology> load_topology(const TopologyConfig& options) {
  if (options.content != nullptr) return options.content;
  config::GraphFile file{.path = "graph"};
  if (options.path) {
    file = config::read_graph_file(options.path->path, options.format.value_or(config::TableFormat{}));
  } else if (options.graph) {
    config::read_node_link(*options.graph, file);
  }
  return std::make_shared<const Topology>(TopologyBuilder{file, options}.build());
}

}  // namespace stakemine::network
