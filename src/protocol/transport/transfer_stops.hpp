// SPDX-License-Identifier: Apache-2.0
/// Takes the transfer of an errand off the links when the errand is given up, or when its node crashes or leaves.
///
/// A transfer reaches the links one latency after it departs. It also leaves them one latency after such an event, so
/// it flows for as long as its sender has been sending. This is the latency from the hub to the node. A message that
/// has not reached the links by then carries no bytes.
///
/// The transport still returns a stopped message, with fewer bytes. The post does not serve such a request. Such a
/// response is late if its errand was given up, and FaultyTransport drops it if its node has failed.
#pragma once

#include "stakemine/network/availability.hpp"
#include "stakemine/protocol/network_transport.hpp"

#include "protocol/transport/post.hpp"

#include <cstdint>
#include <functional>
#include <queue>
#include <unordered_map>
#include <utility>
#include <vector>

namespace stakemine::protocol {

/// It lasts for one conversation. Cost: O(1) for each errand, and O(log n) for each stop and for each node's next
/// failure. Memory: 16 B per slot and 20 B per node.
class TransferStops {
 public:
  /// \param links must outlive this. \param slots as Conversation::slots().
  TransferStops(NetworkTransport& links, std::size_t slots) : links_(links), slots_(slots) {}
  /// Without this call, no node fails. It must precede all errands. \param nodes must outlive this.
  void fail_with(const network::Availability& nodes, std::size_t count);

  /// The coordinator sends an errand.
  void open(const Errand& errand, VirtualTime now);
  /// The links have taken a message of the errand in this slot (NetworkTransport::OnTransfer).
  void note_transfer(std::uint32_t slot, const engine::Message& message, std::uint32_t transfer) {
    const bool has_errand_ended = slots_[slot].errand != message.sequence;  // The sequence number is the errand's id.
    if (has_errand_ended) {
      note_late_transfer(message, transfer);
      return;
    }
    slots_[slot].transfer = transfer;
  }
  /// The coordinator no longer waits for an open errand.
  void give_up(const Errand& errand, VirtualTime now);

  /// The links must not advance beyond this time before stop_due() is called.
  [[nodiscard]] VirtualTime horizon() const { return horizon_; }
  /// Takes the transfers whose stops are due off the links.
  /// \param until the links have advanced to it, and the coordinator has handled everything before it.
  void stop_due(VirtualTime until);

 private:
  static constexpr std::uint64_t kNoErrand = ~std::uint64_t{0};
  static constexpr std::uint32_t kNone = ~std::uint32_t{0}, kUnlisted = kNone - 1;

  struct Slot {
    std::uint64_t errand = kNoErrand;  // the id of its latest errand, unless that has been stopped
    std::uint32_t transfer = kNone;    // its latest transfer, which may have arrived
    std::uint32_t next = kUnlisted;    // the next slot in the list of its node
  };
  template <class Item>
  using Schedule =
      std::priority_queue<std::pair<VirtualTime, Item>, std::vector<std::pair<VirtualTime, Item>>, std::greater<>>;

  /// Puts the errand's slot at the front of its node's list. For the first slot, it schedules the node's next failure.
  void watch_node(const Errand& errand, VirtualTime now);
  /// Schedules the stops for the errands of all nodes that fail before this time.
  void take_failures_before(VirtualTime time);
  /// Schedules the stop of the slot's errand for one latency after `time`, unless it has been stopped.
  void schedule_stop(Slot& slot, engine::ActorId node, VirtualTime time);
  void note_late_transfer(const engine::Message& message, std::uint32_t transfer);
  void update_horizon();

  NetworkTransport& links_;
  const network::Availability* nodes_ = nullptr;
  std::vector<Slot> slots_;
  std::vector<std::uint32_t> first_slots_;  // by node: a list of the slots that it has used since its last failure
  Schedule<engine::ActorId> failures_;      // the next one of each node that has such slots
  Schedule<std::uint64_t> stops_;           // with the ids of their errands
  std::unordered_map<std::uint64_t, std::uint32_t> stopping_;  // the latest transfer of each of these errands
  VirtualTime horizon_ = kNever;
};

}  // namespace stakemine::protocol
