// SPDX-License-Identifier: Apache-2.0
/// Finds the links that were full while transfers on the critical path were delayed.
#pragma once

#include "stakemine/network/network.hpp"

#include "protocol/waits/trip.hpp"

#include <cstddef>
#include <functional>
#include <span>

namespace stakemine::protocol {

/// All trips of a request.
struct RequestTrips {
  std::size_t count = 0;
  std::function<RoundTrip(std::size_t)> at;
  bool share_own_links = false;  ///< whether a miner may have several transfers at once
};

/// Tells the tally which link has caused each delay. It blames the link on the transfer's route that has carried most
/// for its bandwidth meanwhile, with each transfer at its mean rate. It examines only a few of the delays, which it
/// samples by their lengths. O(trips).
void name_full_links(std::span<const LinkWait> delays, const RequestTrips& trips, const network::Network& links,
                     WaitTally& tally);

}  // namespace stakemine::protocol
