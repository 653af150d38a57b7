// SPDX-License-Identifier: Apache-2.0
/// The solver for any routes.
///
/// It takes over if routes form no tree, for example over a link that both directions share. All transfers of a route
/// rise as one, and have one clock.
#pragma once

#include "network/sharing/shared_routes.hpp"

#include <memory>

namespace stakemine::network {

/// Progressive filling in which all streams of a route rise as one. An event takes O(log n), as much again for each
/// stream that reaches or leaves its own bound, and O(d log n) for each route that full links connect with its own.
[[nodiscard]] std::unique_ptr<SharedLinks> make_route_filling(const SharedRoutes& routes);

}  // namespace stakemine::network
