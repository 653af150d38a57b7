// SPDX-License-Identifier: Apache-2.0
#include "protocol/transport/transfer_stops.hpp"

#include "stakemine/protocol/messages.hpp"

#include <algorithm>

namespace stakemine::protocol {

void TransferStops::fail_with(const network::Availability& nodes, std::size_t count) {
  nodes_ = &nodes;
  first_slots_.assign(count + 1, kNone);
  Schedule<engine::ActorId>::container_type room;
  room.reserve(count);
  failures_ = Schedule<engine::ActorId>{{}, std::move(room)};
}

void TransferStops::open(const Errand& errand, VirtualTime now) {
  if (now >= horizon_) take_failures_before(now);  // They do not concern this errand.
  if (errand.slot >= slots_.size()) slots_.resize(errand.slot + std::size_t{1});
  slots_[errand.slot].errand = errand.id;
  if (nodes_ != nullptr && slots_[errand.slot].next == kUnlisted) watch_node(errand, now);
}

void TransferStops::watch_node(const Errand& errand, VirtualTime now) {
  slots_[errand.slot].next = std::exchange(first_slots_[errand.target], errand.slot);
  if (slots_[errand.slot].next != kNone) return;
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
  for (; !failures_.empty() && failures_.top().first < time; failures_.pop()) {
    const auto [fails, node] = failures_.top();
    std::uint32_t slot = std::exchange(first_slots_[node], kNone);
    for (; slot != kNone; slot = std::exchange(slots_[slot].next, kUnlisted)) schedule_stop(slots_[slot], node, fails);
  }
  update_horizon();
}

void TransferStops::schedule_stop(Slot& slot, engine::ActorId node, VirtualTime time) {
  const std::uint64_t errand = std::exchange(slot.errand, kNoErrand);
  if (errand == kNoErrand) return;
  stops_.emplace(later(time, links_.latency_of({.source = kCoordinator, .target = node})), errand);
  stopping_.emplace(errand, slot.transfer);
}

// A message may wait behind others, and reach the links only after its errand has ended.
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
  for (; !stops_.empty() && stops_.top().first <= until; stops_.pop()) {
    const std::uint64_t errand = stops_.top().second;
    links_.stop(stopping_.extract(errand).mapped(), errand);
  }
  update_horizon();
}

// No latency is shorter than a nanosecond.
void TransferStops::update_horizon() {
  horizon_ = std::min(failures_.empty() ? kNever : later(failures_.top().first, Duration{1}),
                      stops_.empty() ? kNever : stops_.top().first);
}

}  // namespace stakemine::protocol
