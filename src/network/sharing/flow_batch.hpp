// SPDX-License-Identifier: Apache-2.0
/// The ends of flows that are all known in advance.
#pragma once

#include "stakemine/core/blocks.hpp"
#include "stakemine/network/network.hpp"

#include "network/fluid_traffic.hpp"

#include <span>
#include <vector>

namespace stakemine::network {

/// Flows in one direction, whose uses are in the order of their routes.
struct FlowBatch {
  std::span<const double> capacities;
  std::span<const Flow> flows;
  Direction direction = Direction::to_node;
  BlockRunner runner{};
};

/// Appends the ends that SharedLinks gives, in the order of the flows.
/// \param cancelled [flows] or empty: a flow stops then, after it has begun, and has no end.
/// \return false, without a change of `ended`, if a number is extreme.
[[nodiscard]] bool finish_on_shared_links(const FlowBatch& batch, std::span<const VirtualTime> cancelled,
                                          std::vector<FlowEnd>& ended);

/// Appends the ends with the solver that suits the batch. The cost does not depend on resources that no flow uses.
void finish_flows(const FlowBatch& batch, std::vector<FlowEnd>& ended);

}  // namespace stakemine::network
