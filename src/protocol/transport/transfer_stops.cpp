// SPDX-License-Identifier: Apache-2.0
#include "protocol/transport/transfer_stops.hpp"

#include "protocol/messages.hpp"

#include <algorithm>

namespace stakemine::protocol {

void TransferStops::fail_with(const network::Availability& nodes, std::size_t count) {
  nodes_ = &nodes;
  first_slots_.assign(count + 1, kNone);  // The nodes are the actors 1 to `count`.
  // Reserve room for one failure of each node. A priority queue can only get it from a container.
  Schedule<engine::ActorId>::container_type room;
  room.reserve(count);
  failures_ = Schedule<engine::ActorId>{{}, std::move(room)};
}

void TransferStops::open(const Errand& errand, VirtualTime now) {
  // Handle the earlier failures first, so that they do not stop this errand.
  if (now >= horizon_) take_failures_before(now);
  if (errand.slot >= slots_.size()) slots_.resize(errand.slot + std::size_t{1});
  Slot& slot = slots_[errand.slot];
  slot.errand = errand.id;
  if (nodes_ != nullptr && slot.next == kUnlisted) watch_node(errand, now);
}

void TransferStops::watch_node(const Errand& errand, VirtualTime now) {
  const std::uint32_t previous_first = first_slots_[errand.target];
  first_slots_[errand.target] = errand.slot;
  slots_[errand.slot].next = previous_first;
  const bool is_watched_already = previous_first != kNone;
  if (is_watched_already) return;
  const VirtualTime fails = nodes_->fails_at(miner_of(errand.target), now);
  if (fails != kNever) failures_.emplace(fails, errand.target);
  update_horizon();
}

void TransferStops::give_up(const Errand& errand, VirtualTime now) {
  take_failures_before(now);
  schedule_stop(slots_[errand.slot], errand.target, now);
  update_horizon();
}

void TransferStops::take_failures_before(VirtualTime time) {
  while (!failures_.empty() && failures_.top().first < time) {
    const auto [fails, node] = failures_.top();
    // Take each slot off the node's list, and stop its errand.
    std::uint32_t index = first_slots_[node];
    first_slots_[node] = kNone;
    while (index != kNone) {
      Slot& slot = slots_[index];
      schedule_stop(slot, node, fails);
      index = slot.next;
      slot.next = kUnlisted;
    }
    failures_.pop();
  }
  update_horizon();
}

void TransferStops::schedule_stop(Slot& slot, engine::ActorId node, VirtualTime time) {
  const std::uint64_t errand = slot.errand;
  if (errand == kNoErrand) return;
  slot.errand = kNoErrand;
  const Duration latency = links_.latency_of({.source = kCoordinator, .target = node});
  stops_.emplace(later(time, latency), errand);
  stopping_.emplace(errand, slot.transfer);
}

// Handles a message that has waited behind others, and reaches the links only after its errand has ended. It stops with
// its errand if that stop is still to come, and otherwise at once.
void TransferStops::note_late_transfer(const engine::Message& message, std::uint32_t transfer) {
  const auto found = stopping_.find(message.sequence);
  if (found == stopping_.end()) {
    links_.stop(transfer, message.sequence);
  } else {
    found->second = transfer;
  }
}

void TransferStops::stop_due(VirtualTime until) {
  if (until < horizon_) return;
  take_failures_before(until);
  while (!stops_.empty() && stops_.top().first <= until) {
    const std::uint64_t errand = stops_.top().second;
    const std::uint32_t transfer = stopping_.extract(errand).mapped();
    links_.stop(transfer, errand);
    stops_.pop();
  }
  update_horizon();
}

void TransferStops::update_horizon() {
  // A failure stops a transfer one nanosecond later at the earliest, because no latency is shorter.
  const VirtualTime after_failure = failures_.empty() ? kNever : later(failures_.top().first, Duration{1});
  const VirtualTime next_stop = stops_.empty() ? kNever : stops_.top().first;
  horizon_ = std::min(after_failure, next_stop);
}

}  // namespace stakemine::protocol
