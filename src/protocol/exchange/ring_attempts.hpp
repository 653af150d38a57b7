// SPDX-License-Identifier: Apache-2.0
/// Computes how the pieces of one attempt travel around a ring, if no member goes down.
///
/// In each *step*, every member sends one *piece* of an update to the member at a certain *distance* after it in the
/// ring. In an exchange from all to all, a member has a *stream* to each other member, and the steps for all distances
/// run at once, as one *phase*. The *crossings* of a step count its hops into each region. The *fate* of a piece says
/// how the network's faults affect it. A *cut* is a period in which no message passes a hop.
///
/// A ring connects the miners in the order of their indices, but keeps the miners of each region together.
/// stages/reduce_updates.hpp says how a broken ring starts again. The updates of the members that it leaves out are
/// `lost`. In `gossip`, a miner that misses the exchange discards its training of that round.
///
/// Validators are not part of the ring. After the exchange, the updates to be rated travel through the hub to the
/// validators. The votes also travel through the hub. Miners that hold their own data continue to compute while the
/// validators rate and vote.
#pragma once

#include "protocol/exchange/ring_pattern.hpp"
#include "protocol/run_parts.hpp"

#include <optional>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// The members of a ring, in its order.
struct RingStart {
  std::vector<MinerIndex> miners{};
  std::vector<double> ready_s{};  ///< [members] after `origin`
  VirtualTime origin{};
  std::span<const double> other_crossings{};  ///< [regions] of other rings, which share the regions' links
  Round round = 0;
  std::uint64_t attempt = 0;  ///< from 0; it keys the faults with the round
};

struct RingAttempt {
  std::vector<VirtualTime> finish;  ///< [members] when each has the result; kNever if a piece is lost
  /// The first piece that is lost for good.
  struct Loss {
    VirtualTime stops = kNever;     ///< when it departed, or when a cut broke its transfer
    VirtualTime last_try = kNever;  ///< the same for its last attempt
    MinerIndex from = 0;
    MinerIndex to = 0;
    double share = 1;                    ///< the share of all steps that was done before the loss
    std::optional<std::uint32_t> cut{};  ///< that has caused it, as in network::FirstCut
  } loss;
  /// The pieces that were lost, sent again, duplicated or reordered, with their departures.
  std::vector<std::pair<VirtualTime, network::MessageFate>> faults;
  Duration pause{};  ///< the part of `finish` that is due to the member that pauses longest
  MinerIndex pausing = 0;
};

/// Remembers what the n² hops of an exchange from all to all have given without faults, because they stay the same from
/// round to round. No checkpoint needs this, because it can be computed again.
struct KnownStreams {
  std::vector<MinerIndex> miners{};  ///< of the ring; the times below hold for these miners and `update_bytes`
  double update_bytes = 0;
  std::optional<double> slowest_step_s{};  ///< without TCP, it decides the time
  /// With TCP, each piece has a slow start of its own, so `finish_s` holds only for this `ready_s`.
  std::vector<double> ready_s{};
  std::vector<double> finish_s{};
};

/// O(n log n) for n members. With faults of messages or with slices, each of the 2 n² pieces is followed by itself.
[[nodiscard]] RingAttempt attempt_ring(const RunParts& parts, const RingPattern& pattern, const RingStart& start,
                                       KnownStreams& known);

}  // namespace stakemine::protocol
