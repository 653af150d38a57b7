// SPDX-License-Identifier: Apache-2.0
/// Finds the *silences* of miners: the periods in which no heartbeat reaches the coordinator, because a miner is down,
/// paused or cut off. Outages that overlap or touch form one silence.
#pragma once

#include "stakemine/core/ids.hpp"
#include "stakemine/network/availability.hpp"

#include <cstdint>
#include <optional>

namespace stakemine::protocol {

/// A *cut* is a period in which no message passes a *hop*, such as the one between a miner and the hub.
/// The class looks back for one deadline from `now`. Only the coordinator's thread may use it.
class Silences {
 public:
  /// \param nodes, messages are null if the config has no such faults. The second must outlive this.
  Silences(const network::Availability* nodes, network::MessageFaults* messages, Duration deadline);

  /// Returns the beginning of the miner's first silence that lasts until `time` or longer, or kNever.
  [[nodiscard]] VirtualTime begin_around(MinerIndex miner, VirtualTime time, VirtualTime now);
  /// Whether the miner has been silent for the whole deadline that ends now.
  [[nodiscard]] bool has_been_silent(MinerIndex miner, VirtualTime now) {
    return later(begin_around(miner, now, now), deadline_) <= now;
  }
  /// Whether has_been_silent(), and the miner is still down or cut off. It is fast for a healthy miner.
  [[nodiscard]] bool is_given_up(MinerIndex miner, VirtualTime now);
  /// Returns the first cut of the miner's path in the deadline that ends now, if that path was cut for most of it.
  [[nodiscard]] network::FirstCut cut_before(MinerIndex miner, VirtualTime now) const;
  /// Returns when the coordinator hears a silent miner again, or kNever. That needs a round trip, which the miner tries
  /// when its outages end, and then once in each deadline. The search ends after network::kOutagesAhead attempts.
  /// \param tag of the miner's next message. It is a key of the random draws.
  [[nodiscard]] VirtualTime reconnects_at(MinerIndex miner, std::uint64_t tag, VirtualTime now);
  /// Returns the end of the cuts around this time that concern all miners, or that time if there is none.
  [[nodiscard]] VirtualTime end_of_hub_outage(VirtualTime now) const {
    if (!has_cuts_) return now;
    // Ask about the hop between the hub and an end in no group, which no partition cuts.
    return messages_->end_of_cuts({.one = {}, .other = {.is_hub = true}}, now);
  }

 private:
  /// Returns the time one deadline before `now`, and lets `nodes_` search the miner's outages from there on.
  VirtualTime look_back(MinerIndex miner, VirtualTime now);
  /// Returns the latest end of the miner's outages that contain `time`, or `time` if there is none.
  [[nodiscard]] VirtualTime end_of_outages(MinerIndex miner, VirtualTime time) const;
  /// Returns the first time at or after `from` at which the miner is down or cut off, or kNever.
  /// \param earliest is the result of look_back().
  [[nodiscard]] VirtualTime next_outage(MinerIndex miner, VirtualTime earliest, VirtualTime from);
  /// Returns how long retransmissions delay a round trip. It is at least a deadline if the round trip fails.
  [[nodiscard]] Duration delay_of_round_trip(MinerIndex miner, std::uint64_t message, VirtualTime time) const;

  // These two copies answer questions about the present, and about the last deadline. A copy that is asked about an
  // earlier time than before replays all outages.
  std::optional<network::Availability> present_;
  std::optional<network::Availability> nodes_;
  network::MessageFaults* messages_;
  bool has_cuts_;
  Duration deadline_;
};

}  // namespace stakemine::protocol
