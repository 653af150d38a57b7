// SPDX-License-Identifier: Apache-2.0
/// Assigns nodes to places (regions, or nodes of a graph). A place defines its nodes by number, by share or by group.
#pragma once

#include "stakemine/config/forward.hpp"
#include "stakemine/network/network_model.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::network {

/// The nodes at a place: at most one of the three. If none is given, the place is empty, unless it is the only one.
struct PlaceConfig {
  std::string name;
  std::optional<std::uint64_t> count;
  std::optional<double> share;      ///< in [0, 1], of the nodes whose group is not assigned to a place
  std::vector<std::string> groups;  ///< names of groups of miners or validators
};

void check_place(const PlaceConfig& place, const config::ReportError& report_error);

/// Returns the place of each node, [nodes]. Nodes in a group that a place names are at that place. The others are
/// assigned in the order of their index. With `count`, each place gets that many consecutive nodes. With shares, which
/// must add up to 1, the next node goes to the place that is furthest behind its share (D'Hondt's method), so that
/// every range of nodes has about the same shares. Counts and shares cannot be combined. O(nodes · log places). \throws
/// UserError whose message starts with the field below `list`, such as "regions/0/count …".
[[nodiscard]] std::vector<std::uint32_t> place_nodes(std::span<const PlaceConfig> places, const std::string& list,
                                                     const LinkColumns& nodes);

/// Checks the places of a list together. \param list the key for error messages.
void check_places(std::span<const PlaceConfig> places, std::string_view list, const config::ReportError& report_error);
/// Index of the place with this name; places.size() if there is none.
[[nodiscard]] std::size_t place_named(std::span<const PlaceConfig> places, std::string_view name);
/// The places in a list of structs that inherit from PlaceConfig.
template <class T>
[[nodiscard]] std::vector<PlaceConfig> places_of(const std::vector<T>& list) {
  return {list.begin(), list.end()};
}

}  // namespace stakemine::network
