// SPDX-License-Identifier: Apache-2.0
/// Finds the chunks or asynchronous assignments that have waited for each other.
#pragma once

#include "protocol/waits/trip_log.hpp"

#include <vector>

namespace stakemine::protocol {

struct ChainLink {
  std::size_t trip = 0;  ///< its index in the log
  VirtualTime until{};   ///< the next trip of the chain waits for this one until then
};

/// Goes back from the last trip, each time to the one whose end allowed the sending. From a prefetched chunk that had
/// to wait at its miner, it goes to the chunk that the miner computed before. O(n).
/// \param trips in the order of their ends. \return the chain from `begin` on, in the order of time.
[[nodiscard]] std::vector<ChainLink> chain_of_last(const TripLog& trips, VirtualTime begin);

}  // namespace stakemine::protocol
