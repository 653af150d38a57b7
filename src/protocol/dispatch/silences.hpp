// SPDX-License-Identifier: Apache-2.0
/// Finds the *silences* of miners: the periods in which no heartbeat reaches the coordinator, because a miner is down,
/// paused or cut off. Outages that overlap or touch form one silence.
#pragma once

#include "stakemine/core/ids.hpp"
#include "stakemine/network/availability.hpp"

#include <optional>

namespace stakemine::protocol {

/// It looks back for one deadline from `now`. Only the coordinator's thread may use it.
class Silences {
 public:
  /// \param nodes, messages are null if the config has no such faults. `messages` must outlive this.
  Silences(const network::Availability* nodes, network::MessageFaults* messages, Duration deadline);

  /// Returns the beginning of the miner's first silence that lasts until `time` or longer, or kNever.
  [[nodiscard]] VirtualTime begin_around(MinerIndex miner, VirtualTime time, VirtualTime now);
  /// Whether the miner has been silent for the whole deadline that ends now.
  [[nodiscard]] bool has_been_silent(MinerIndex miner, VirtualTime now) {
    return later(begin_around(miner, now, now), deadline_) <= now;
  }

 private:
  /// Returns the latest end of the miner's outages that contain `time`, or `time` if there is none.
  [[nodiscard]] VirtualTime end_of_outages(MinerIndex miner, VirtualTime time) const;

  // This is a copy. The cursors of the original are at the present, and would replay all outages to find an earlier
  // one.
  std::optional<network::Availability> nodes_;
  network::MessageFaults* messages_;
  Duration deadline_;
};

}  // namespace stakemine::protocol
