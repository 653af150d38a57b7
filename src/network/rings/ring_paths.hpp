// SPDX-License-Identifier: Apache-2.0
/// The times of a ring in closed form.
///
/// The arrival of a node's last piece is a longest path. All of them are found in O(n log n), from prefix sums and two
/// upper envelopes of lines.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::network {

/// Smaller rings follow their recurrence step by step. They gain little, and keep their digests.
inline constexpr std::size_t kLeastNodesOfClosedForm = 128;

/// Solves the recurrence of ring_times() for any number of steps ≥ n − 1, apart from rounding. O(n log n).
/// \param piece_s [nodes] the time of a piece to each node. \param departs_s [nodes] when the first of them departs.
/// \return [nodes] when each has its last piece.
[[nodiscard]] std::vector<double> longest_ring_paths(std::span<const double> piece_s, std::span<const double> departs_s,
                                                     std::uint64_t steps);

}  // namespace stakemine::network
