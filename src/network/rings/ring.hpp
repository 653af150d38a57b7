// SPDX-License-Identifier: Apache-2.0
/// Exchanges in rings. A hop from one miner to the next has the latencies of both links and of the network between
/// them, and the lowest of their rates. A handshake adds this latency to each step once more.
///
/// With TCP (tcp.hpp), a link also carries the acknowledgements of the pieces that travel the other way, which divides
/// its bandwidth by 1.05 (the cross traffic of Velho et al. 2013, doi:10.1145/2517448). Only the first step waits for
/// slow start, because it opens the window by a whole piece.
///
/// With RingRules::all_to_all, each member has a stream to every other member, and n − 1 steps run at once as one
/// phase. The streams share each link equally, but each has its own TCP window and its own limit between regions. The
/// first phase begins when all members are ready, and a phase ends when its last piece arrives. The cost is O(n²).
#pragma once

#include "stakemine/network/exchange_pattern.hpp"

#include <cstdint>

namespace stakemine::network {

/// The cost of rings of these groups of the exchange's miners. O(n log n) for a ring of n; O(n²) if it gathers
/// updates of different sizes.
[[nodiscard]] ExchangeCost cost_of_rings(const Exchange& exchange, const GossipGroups& groups, RingRules rules);
/// The cost of one ring of all miners, in their order.
[[nodiscard]] ExchangeCost cost_of_ring(const Exchange& exchange, RingRules rules);

/// Number of steps in a ring of so many miners, ≥ 1. In each step, each of them sends one piece.
[[nodiscard]] constexpr std::uint64_t ring_steps(std::uint64_t miners, RingRules rules) {
  return (rules.adds_up ? 2 : 1) * (miners - 1);
}

}  // namespace stakemine::network
