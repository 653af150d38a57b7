// SPDX-License-Identifier: Apache-2.0
/// Finds the responses that a scatter request takes, if the arrivals of all of them are known in advance.
///
/// A request that cancels its late responses must be alone in the network. The engine first computes all arrivals, as
/// if nothing were cancelled. It then finds the moment at which the request ends. This is exact, because what happens
/// after that moment cannot change an earlier arrival.
#pragma once

#include "engine/open_request.hpp"

#include <span>
#include <vector>

namespace stakemine::engine {

struct RequestEnd {
  VirtualTime time = kNever;            ///< responses that arrive earlier count, and later ones do not
  std::vector<std::uint64_t> at_end{};  ///< the indices of those that arrive at that time and count, ascending
};

/// A request ends when its quorum or its condition is met, or at its deadline. \param arrivals [targets].
[[nodiscard]] RequestEnd find_request_end(const OpenRequest& open, std::span<const VirtualTime> arrivals,
                                          VirtualTime deadline);

}  // namespace stakemine::engine
