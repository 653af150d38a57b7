// SPDX-License-Identifier: Apache-2.0
#include "network/placing.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/error.hpp"

#include "core/input_notes.hpp"
#include "core/nearest_name.hpp"
#include "input/text/cell_text.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <queue>
#include <set>

#include <fmt/core.h>

namespace stakemine::network {
namespace {

constexpr std::uint32_t kNowhere = ~std::uint32_t{0};
constexpr double kRounding = 0.005;  // Typed shares are rounded, such as 34 times 0.0294.

[[noreturn]] void refuse(const std::string& list, std::size_t index, std::string_view field, const std::string& what) {
  throw UserError(fmt::format("{}/{}/{} {}", list, index, field, what));
}

// Returns for each group the place that names it, [groups]; kNowhere if none does.
std::vector<std::uint32_t> places_of_groups(std::span<const PlaceConfig> places, const std::string& list,
                                            const LinkColumns& nodes) {
  std::vector<std::uint32_t> place(nodes.groups.size(), kNowhere);
  for (std::uint32_t index = 0; index < places.size(); ++index) {
    for (const std::string& name : places[index].groups) {
      bool found = false;
      for (std::size_t group = 0; group < nodes.groups.size(); ++group) {
        if (nodes.groups[group] != name) continue;
        if (place[group] != kNowhere)
          refuse(list, index, "groups",
                 fmt::format("names \"{}\", which already has a place; expected each group once", name));
        place[group] = index;
        found = true;
      }
      if (!found)
        refuse(list, index, "groups",
               fmt::format("names \"{}\", which is not a group; expected the name of a group of miners", name));
    }
  }
  return place;
}

// Sets the places that tables name. Another case or accent counts if no place has the exact name.
void take_listed_places(std::span<const PlaceConfig> places, const std::string& list,
                        std::span<const std::string> listed, std::vector<std::uint32_t>& place) {
  if (listed.empty()) return;
  std::map<std::string, std::uint32_t> exact, alike;
  std::vector<std::string_view> names;
  for (std::uint32_t index = 0; index < places.size(); ++index) {
    names.push_back(places[index].name);
    exact.emplace(places[index].name, index);
    const auto [entry, is_new] = alike.emplace(config::spelling_key(places[index].name), index);
    if (!is_new) entry->second = kNowhere;
  }
  for (std::size_t node = 0; node < std::min(listed.size(), place.size()); ++node) {
    if (listed[node].empty()) continue;
    const auto [entry, is_new] = exact.try_emplace(listed[node]);
    if (is_new) entry->second = alike.try_emplace(config::spelling_key(listed[node]), kNowhere).first->second;
    if (entry->second == kNowhere)
      throw UserError(fmt::format(R"({} lacks "{}", where a table has a node; add it, or write one of {})", list,
                                  config::shown_text(listed[node]), quoted_list(names)));
    place[node] = entry->second;
  }
}

/// Assigns places to nodes one by one.
class PlaceAssigner {
 public:
  explicit PlaceAssigner(std::span<const PlaceConfig> places) : places_(places) {
    if (places.size() == 1) return;
    for (std::uint32_t index = 0; index < places.size(); ++index)
      if (const double share = places[index].share.value_or(0); share > 0) next_due_.push({1 / share, index, share});
  }

  std::uint32_t next() {
    if (places_.size() == 1) return 0;
    if (!next_due_.empty()) {
      NextDue first = next_due_.top();
      next_due_.pop();
      const std::uint32_t place = first.place;
      first.due += 1 / first.share;
      next_due_.push(first);
      return place;
    }
    while (assigned_ == places_[place_].count.value_or(0)) {
      ++place_;
      assigned_ = 0;
    }
    ++assigned_;
    return place_;
  }

 private:
  /// The number of assigned nodes at which a place gets its next one.
  struct NextDue {
    double due;
    std::uint32_t place;
    double share;

    bool operator<(const NextDue& other) const { return due != other.due ? due > other.due : place > other.place; }
  };
  std::span<const PlaceConfig> places_;
  std::priority_queue<NextDue> next_due_;
  std::uint64_t assigned_ = 0;
  std::uint32_t place_ = 0;
};

void check_room(std::span<const PlaceConfig> places, const std::string& list, std::uint64_t nodes) {
  if (places.size() == 1 && !places.front().count) return;
  std::uint64_t counts = 0;
  double shares = 0;
  bool has_counts = false;
  std::size_t last = 0;
  for (std::size_t index = 0; index < places.size(); ++index) {
    counts += places[index].count.value_or(0);
    shares += places[index].share.value_or(0);
    has_counts = has_counts || places[index].count.has_value();
    if (places[index].count || places[index].share) last = index;
  }
  if (shares > 0) {
    if (std::abs(shares - 1) > kRounding)
      refuse(list, last, "share", fmt::format("makes shares of {:.6g} in total; expected 1", shares));
    return;
  }
  if (counts != nodes)
    refuse(list, last, has_counts ? "count" : "name",
           fmt::format("makes room for {} nodes; expected room for {}, the number of nodes whose group has no place",
                       counts, nodes));
}

}  // namespace

std::vector<std::uint32_t> place_nodes(std::span<const PlaceConfig> places, const std::string& list,
                                       const LinkColumns& nodes) {
  const std::size_t count = nodes.latency_s.size();
  if (places.empty()) return std::vector<std::uint32_t>(count);
  const std::vector<std::uint32_t> of_group = places_of_groups(places, list, nodes);
  std::vector<std::uint32_t> place(count, kNowhere);
  take_listed_places(places, list, nodes.listed_place, place);
  std::uint64_t left = 0;
  for (std::size_t node = 0; node < count; ++node) {
    if (place[node] == kNowhere && !nodes.group.empty()) place[node] = of_group[nodes.group[node]];
    if (place[node] == kNowhere) ++left;
  }
  if (left == 0) return place;
  std::vector<PlaceConfig> open(places.begin(), places.end());
  if (open.size() > 1 && std::ranges::none_of(open, [](const PlaceConfig& one) { return one.count || one.share; })) {
    const auto first = static_cast<std::size_t>(std::ranges::find(place, kNowhere) - place.begin());
    const std::string group = nodes.group.empty() ? "" : config::shown_text(nodes.groups[nodes.group[first]]);
    if (nodes.listed_place.empty())
      throw UserError(fmt::format(R"({} has no room for {} nodes{}; give places a "count" or a "share", or list the )"
                                  R"(group in the "groups" of one)",
                                  list, left, group.empty() ? "" : fmt::format(R"(, first of the group "{}")", group)));
    note_input("/network/" + list, fmt::format(R"(nodes without a place, first of the group "{}", are spread evenly; )"
                                               R"("count", "share" or "groups" of a place says otherwise)",
                                               group));
    for (PlaceConfig& one : open) one.share = 1 / static_cast<double>(open.size());
  }
  check_room(open, list, left);
  PlaceAssigner assigner{open};
  for (std::uint32_t& place_of_node : place)
    if (place_of_node == kNowhere) place_of_node = assigner.next();
  return place;
}

void check_place(const PlaceConfig& place, const config::ReportError& report_error) {
  const int definitions = (place.count ? 1 : 0) + (place.share ? 1 : 0) + (place.groups.empty() ? 0 : 1);
  if (definitions > 1) report_error("groups", "cannot be combined; expected only one of count, share and groups");
  if (place.name.empty()) report_error("name", "is empty; expected a name");
}

void check_places(std::span<const PlaceConfig> places, std::string_view list, const config::ReportError& report_error) {
  std::set<std::string_view> names;
  bool has_counts = false, has_shares = false;
  for (const PlaceConfig& place : places) {
    has_counts = has_counts || place.count;
    has_shares = has_shares || place.share;
    if (!names.insert(place.name).second)
      report_error(list, fmt::format("contains \"{}\" more than once; expected different names", place.name));
  }
  if (has_counts && has_shares) report_error(list, "has both counts and shares; expected counts or shares");
}

std::size_t place_named(std::span<const PlaceConfig> places, std::string_view name) {
  return static_cast<std::size_t>(std::ranges::find(places, name, &PlaceConfig::name) - places.begin());
}

}  // namespace stakemine::network
