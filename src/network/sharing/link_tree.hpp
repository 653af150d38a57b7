// SPDX-License-Identifier: Apache-2.0
/// The solver for routes that form a tree.
///
/// Computed routes from one hub form a tree, and so do regions with borders. This solver carries their batches of 128
/// or more transfers, and all single transfers among as many nodes. Its times equal the general solver's, apart from
/// the rounding to nanoseconds.
///
/// Each link has a clock: the bytes that a transfer of weight 1 has sent while the link limits it. Ends on this clock
/// stay when rates change, so an event touches only its own route and the transfers whose bottleneck changes. A batch
/// ignores links that cannot fill. From 8,192 transfers on, threads solve the independent branches below them.
#pragma once

#include "network/sharing/shared_routes.hpp"

#include <memory>

namespace stakemine::network {

/// An event takes O(d² log n) for routes of d shared links, and O(d log n) more for each stream whose bottleneck it
/// changes. \pre The routes form a tree.
[[nodiscard]] std::unique_ptr<SharedLinks> make_link_tree(const SharedRoutes& routes);

}  // namespace stakemine::network
