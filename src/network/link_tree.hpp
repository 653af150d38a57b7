// SPDX-License-Identifier: Apache-2.0
/// Weighted max-min sharing for routes that form a tree. docs/internals/solvers.md has the method.
#pragma once

#include "stakemine/network/network.hpp"

#include "network/fluid_traffic.hpp"

#include <span>
#include <vector>

namespace stakemine::network {

/// Gives the ends of FluidTraffic, apart from rounding. An event takes O(d² log n) for routes of d shared links, and
/// O(d log n) more for each flow whose bottleneck it changes.
/// \param flows in one direction, whose uses are in the order of their route.
/// \return false, without a change of `ended`, if the shared links form no tree or a number is extreme.
[[nodiscard]] bool finish_on_tree(std::span<const double> capacities, std::span<const Flow> flows, Direction direction,
                                  std::vector<FlowEnd>& ended);

/// Appends the ends of a whole batch, with the solver that suits it.
void finish_flows(std::span<const double> capacities, std::span<const Flow> flows, Direction direction,
                  std::vector<FlowEnd>& ended);

}  // namespace stakemine::network
