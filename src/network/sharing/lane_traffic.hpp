// SPDX-License-Identifier: Apache-2.0
/// Single transfers on SharedLinks.
#pragma once

#include "network/fluid_traffic.hpp"
#include "network/sharing/shared_routes.hpp"

#include <functional>
#include <memory>
#include <span>

namespace stakemine::network {

/// A lane is the way of one node's transfers in one direction. They have one route and equal rates, so they are one
/// stream, whose need is that of the first one to end. With few lanes or extreme numbers, this returns a FluidTraffic.
/// \param capacities must outlive the result. \param path_of gives what all flows of a lane have in common. The handles
/// of flows must be small numbers, and unique until they end.
[[nodiscard]] std::unique_ptr<Traffic> make_lane_traffic(std::span<const double> capacities, std::size_t lanes,
                                                         const std::function<StreamPath(std::size_t)>& path_of);

}  // namespace stakemine::network
