// SPDX-License-Identifier: Apache-2.0
/// The most common case of a star: one batch of transfers that are all known in advance, with at most one per node, and
/// no others.
#pragma once

#include "network/fluid_star.hpp"
#include "network/latencies.hpp"
#include "network/water_filling.hpp"

#include <span>

namespace stakemine::network {

/// Splits the batch into periods between which the link is idle, and solves them on the batch's threads. If the hub is
/// never full in a period, each transfer ends at its own rate, which equals the result of FluidStar::advance to
/// rounding. All other periods have the same bits as there.
/// \param links must be idle; slot i belongs to node i. They are idle again afterwards.
/// \param latency [nodes] \param batch strictly ascending nodes; one start for all or one each; no ids.
/// \param arrivals [batch] receives the arrival times; kNever for transfers that never start or never arrive.
/// Cost: O(log n) and about 30 B per transfer; O(1) and at most 1 B if the hub can serve all nodes at once.
void carry_single_batch(WaterFilling& links, const Latencies& latency, const FluidBatch& batch,
                        std::span<VirtualTime> arrivals);

}  // namespace stakemine::network
