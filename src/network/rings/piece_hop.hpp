// SPDX-License-Identifier: Apache-2.0
/// The way of one piece from a miner to another (ring.hpp).
#pragma once

#include "stakemine/network/exchange_pattern.hpp"

namespace stakemine::network {

struct PieceHop {
  double fixed_s = 0;  ///< This much of each step does not depend on the size of the piece.
  double rate_Bps = 0;
  double piece_bytes = 0;  ///< This is the size of the sender's own piece.
  double departs_s = 0;    ///< The first piece departs at this time.

  [[nodiscard]] double step_s(double bytes) const { return fixed_s + bytes / rate_Bps; }
};

/// Returns how many pieces each member of a ring of this size sends at the same time.
[[nodiscard]] constexpr std::uint64_t streams_per_member(std::uint64_t size, RingRules rules) {
  return rules.all_to_all && size > 1 ? size - 1 : 1;
}

/// The hop to each member from the one `distance` places before it. \param size of the ring, which decides the size of
/// a piece.
[[nodiscard]] std::vector<PieceHop> piece_hops(const Exchange& exchange, std::span<const std::uint32_t> members,
                                               std::uint64_t size, RingRules rules, std::size_t distance = 1);

}  // namespace stakemine::network
