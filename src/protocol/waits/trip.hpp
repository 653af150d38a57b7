// SPDX-License-Identifier: Apache-2.0
/// The recorded times of one message to a miner and of its response, and their division into causes.
#pragma once

#include "stakemine/network/availability.hpp"
#include "stakemine/network/network.hpp"
#include "stakemine/protocol/round_record.hpp"

#include "network/tree/tree_path.hpp"
#include "protocol/waits/wait_tally.hpp"

#include <span>
#include <vector>

namespace stakemine::protocol {

struct RunParts;

/// Holds the times of a request to a miner and of its response. A time that never came is kNever. Other times may lie
/// after `ended`.
struct RoundTrip {
  MinerIndex miner = 0;
  bool has_arrived = false;   ///< whether the response has arrived
  bool holds_author = false;  ///< whether it is an asynchronous check whose author gets no work, for its full backlog
  std::uint64_t tag = 0;
  ShardRange shards{};
  std::uint64_t bytes = 0, response_bytes = 0;
  VirtualTime sent{};
  VirtualTime departed{};         ///< from the coordinator's queue
  VirtualTime reached = kNever;   ///< the miner has all that it needs
  VirtualTime ready{};            ///< it has finished the chunk before this one
  Duration held{};                ///< how long the work then waited for a thread
  VirtualTime done = kNever;      ///< the response departs
  VirtualTime returned = kNever;  ///< it has passed the links
  VirtualTime ended{};            ///< the coordinator has handled it, or waits no longer

  void serialize(Archive& archive) {
    archive(miner, has_arrived, holds_author, tag, shards, bytes, response_bytes);
    archive(sent, departed, reached, ready, held, done, returned, ended);
  }
};

/// A transfer that others have delayed.
struct LinkWait {
  MinerIndex miner = 0;
  network::Direction direction = network::Direction::to_node;
  VirtualTime from{}, until{};
  Duration added{};  ///< to the critical path
};

/// Adds one trip to a tally, as far as it lies after WaitTally::covered(). A *cut* is a time in which no message passes
/// between two nodes. The time *alone* of a transfer is what it would need without other transfers.
class RoundTripDivider {
 public:
  struct Options {
    engine::Travelling travelling = engine::Travelling::both;
    WaitKind outward = WaitKind::download;  ///< of the message to the miner
    /// Receives the delayed transfers. If it is null, the traffic of the run so far names their links.
    std::vector<LinkWait>* delays = nullptr;
    network::Availability* outages = nullptr;  ///< a copy to use instead of the run's outages; may be null
  };

  /// All arguments must outlive this.
  RoundTripDivider(const RunParts& parts, WaitTally& tally, const RoundTrip& trip, const Options& options)
      : parts_(parts), tally_(tally), trip_(trip), options_(options) {}

  /// Adds the gap between the covered time and the sending. In that gap, the coordinator has waited for the miner.
  void add_wait_for_miner();
  /// Adds the trip up to this time, for a miner that talks directly to the coordinator.
  void add_until(VirtualTime until);
  /// Does the same for a miner below these hops of a tree. \param steps from the top down; each is one hop.
  void add_until(VirtualTime until, std::span<const network::TreeStep> steps);

 private:
  /// The transfer of one message.
  struct Crossing {
    WaitKind kind = WaitKind::download;
    std::optional<MinerIndex> miner{};
    VirtualTime from{};
    VirtualTime alone{};  ///< its end without other transfers; kNever if that is unknown
    VirtualTime until{};  ///< its true end; kNever if it never arrives
  };

  void extend(WaitKind kind, VirtualTime until, std::optional<MinerIndex> miner = {}) {
    tally_.extend({kind, std::min(until, limit_), miner});
  }
  /// Adds the time that a transfer would need alone. Returns the end of the transfer, or `limit_` if that is earlier.
  /// The time that is still uncovered until then is the delay by other transfers.
  [[nodiscard]] VirtualTime add_part_alone(const Crossing& crossing);
  /// Adds a wait of the kind `timeout`, for an update that is missing or held by a cut. Unlike extend(), it may go
  /// beyond `limit_`.
  void add_timeout(VirtualTime until, std::optional<MinerIndex> miner, WorkOutcome missing,
                   std::optional<std::uint32_t> cut);
  /// Adds the time for which cuts have held a transfer, and moves the start of the crossing behind it.
  /// \param retransmission_delay of the transfer without other transfers. `crossing.alone` includes it.
  void add_wait_for_cut(Crossing& crossing, Duration retransmission_delay);
  /// Adds the waits that the faults of a message have caused, and moves the start of the crossing behind them. Returns
  /// false if the faults have lost the message. \param alone is its time alone on the links, if that is known.
  [[nodiscard]] bool add_faults(Crossing& crossing, network::Direction direction, std::optional<Duration> alone);
  /// These two add one message: of the trip, or of a hop in a tree. They return false if it never arrives.
  [[nodiscard]] bool add_message(network::Direction direction);
  [[nodiscard]] bool add_leg(const network::TreeLeg& leg, WaitKind kind, std::optional<MinerIndex> miner);
  /// Adds the time until the miner's response departs.
  void add_work();
  /// Whether the miner begins by its own clock, because no request travels to it.
  [[nodiscard]] bool follows_miner_clock() const;
  /// Null if no miner has outages.
  [[nodiscard]] network::Availability* outages() const;
  /// Returns when the miner crashes or leaves after the sending. It is kNever if the response has returned.
  [[nodiscard]] VirtualTime failure_time(VirtualTime sent, VirtualTime returned) const;

  const RunParts& parts_;
  WaitTally& tally_;
  const RoundTrip& trip_;
  const Options& options_;
  VirtualTime limit_{};               // extend() adds no time after it
  std::optional<std::uint32_t> cut_;  // the config's entry (network::FirstCut) whose cut has stopped a message
};

}  // namespace stakemine::protocol
