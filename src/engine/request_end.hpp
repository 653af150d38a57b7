// SPDX-License-Identifier: Apache-2.0
/// Finds the responses that a scatter request takes, if the arrivals of all of them are known in advance.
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
