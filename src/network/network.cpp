// SPDX-License-Identifier: Apache-2.0
#include "stakemine/network/network.hpp"

#include "stakemine/core/assert.hpp"

#include "network/fluid_units.hpp"

namespace stakemine::network {

void Network::submit(std::span<const Transfer> transfers) {
  const bool has_advanced = until_ != VirtualTime::min();
  const VirtualTime earliest = has_advanced ? until_ - lookahead() : until_;
  for (const Transfer& transfer : transfers) {
    STAKEMINE_ASSERT(transfer.node < node_count_, "the transfer's node must exist");
    STAKEMINE_ASSERT(transfer.continues || transfer.start >= earliest, "the transfer starts in the settled past");
  }
  do_submit(transfers);
}

void Network::advance(VirtualTime until, std::vector<Arrival>& arrivals) {
  STAKEMINE_ASSERT(until >= until_, "time must not go back");
  until_ = until;
  do_advance(until, arrivals);
}

double Network::hub_bps(Direction direction) const {
  const HubTraffic hub = traffic();
  return kBitsPerByte * (direction == Direction::to_node ? hub.sent_bytes / hub.busy_to_nodes_s
                                                         : hub.received_bytes / hub.busy_to_hub_s);
}

void Network::replace_hub(const HubConfig& /*hub*/) {
  STAKEMINE_ASSERT(false, "this network has a fixed hub");
}

}  // namespace stakemine::network
