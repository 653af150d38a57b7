// SPDX-License-Identifier: Apache-2.0
/// Finds the links that several streams use, and the different routes over them.
#pragma once

#include "stakemine/network/network.hpp"

#include "network/fluid_system.hpp"
#include "network/sharing/shared_links.hpp"

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::network {

/// The solvers may round an end to different nanoseconds. Fewer streams gain little from SharedLinks, so they stay with
/// FluidSystem, and keep their digests.
inline constexpr std::size_t kMinSharedStreams = 128;

/// A link that only one stream uses is no part of its route. It only bounds its rate.
struct SharedRoutes {
  /// A route is a shorter one with one more link, seen from the hub. Route 0 is empty.
  struct Route {
    std::uint32_t shorter = 0, link = 0;
    double load = 1;
  };
  std::vector<Route> routes = std::vector<Route>(1);
  std::vector<double> capacities;              ///< [links]
  std::vector<std::uint32_t> route_of_stream;  ///< [streams]
  std::vector<double> narrowest;               ///< [streams] the highest rate that all its links allow

  /// Whether each link is reached in only one way.
  [[nodiscard]] bool form_tree() const;
  /// Removes the links that can never be full, which changes no time. \pre form_tree()
  void drop_wide_links();
};

/// Streams that share no link with any other streams.
struct RouteBranch {
  SharedRoutes routes;
  std::vector<std::uint32_t> streams;  ///< their numbers among all streams, ascending
};
/// Divides a tree at its root into at most `most` branches. Other routes stay one branch.
[[nodiscard]] std::vector<RouteBranch> independent_branches(SharedRoutes all, std::size_t most);

struct StreamPath {
  Activity activity;  ///< its uses are in the order in which it passes them
  Direction direction = Direction::to_node;
};

/// Returns nothing if a number is so extreme that only FluidSystem can compute with it.
[[nodiscard]] std::optional<SharedRoutes> find_shared_routes(std::span<const double> capacities, std::size_t streams,
                                                             const std::function<StreamPath(std::size_t)>& path_of);

/// Returns the solver that suits the routes.
[[nodiscard]] std::unique_ptr<SharedLinks> make_shared_links(const SharedRoutes& routes);

}  // namespace stakemine::network
