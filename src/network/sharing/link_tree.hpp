// SPDX-License-Identifier: Apache-2.0
/// The solver for routes that form a tree.
#pragma once

#include "network/sharing/shared_routes.hpp"

#include <memory>

namespace stakemine::network {

/// An event takes O(d² log n) for routes of d shared links, and O(d log n) more for each stream whose bottleneck it
/// changes. \pre The routes form a tree.
[[nodiscard]] std::unique_ptr<SharedLinks> make_link_tree(const SharedRoutes& routes);

}  // namespace stakemine::network
