// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/silences.hpp"

#include "core/tie_rank.hpp"

#include <algorithm>

namespace stakemine::protocol {

Silences::Silences(const network::Availability* nodes, network::MessageFaults* messages, Duration deadline)
    : messages_(messages), has_cuts_(messages != nullptr && messages->has_cuts()), deadline_(deadline) {
  if (nodes == nullptr) return;
  present_ = *nodes;
  nodes_ = *nodes;
}

VirtualTime Silences::look_back(MinerIndex miner, VirtualTime now) {
  const VirtualTime earliest = std::max(VirtualTime{}, now - deadline_);
  if (nodes_) nodes_->forget_before(miner, earliest);
  return earliest;
}

VirtualTime Silences::end_of_outages(MinerIndex miner, VirtualTime time) const {
  const VirtualTime down_until = nodes_ ? nodes_->down_until(miner, time) : time;
  VirtualTime cut_until = time;
  if (messages_ != nullptr) cut_until = messages_->end_of_cuts(messages_->hop_of(miner), time);
  return std::max(down_until, cut_until);
}

VirtualTime Silences::next_outage(MinerIndex miner, VirtualTime earliest, VirtualTime from) {
  const VirtualTime down = nodes_ ? nodes_->next_down(miner, earliest, from) : kNever;
  if (messages_ == nullptr) return down;
  const VirtualTime cut = messages_->first_cut(messages_->hop_of(miner), from).time;
  return std::min(down, cut);
}

VirtualTime Silences::begin_around(MinerIndex miner, VirtualTime time, VirtualTime now) {
  constexpr int kMaxStepsPerDeadline = 1024;
  const VirtualTime earliest = look_back(miner, now);
  const auto is_silent_at = [&](VirtualTime moment) { return end_of_outages(miner, moment) > moment; };

  // Find a recent time at which the miner was heard, so that the search below can skip all earlier outages. Each step
  // back at least doubles the distance from `time`.
  VirtualTime heard = std::max(earliest, time - Duration{1});
  while (heard > earliest && is_silent_at(heard)) {
    const Duration step = std::max(time - heard, deadline_ / kMaxStepsPerDeadline);
    heard = std::max(earliest, heard - step);
  }

  // Go forward through the silences, and return the beginning of the first one that ends at or after `time`.
  for (;;) {
    const VirtualTime begins = next_outage(miner, earliest, heard);
    VirtualTime ends = begins;
    while (ends < time && is_silent_at(ends)) ends = end_of_outages(miner, ends);  // Join outages that touch.
    if (ends >= time) return begins;
    heard = ends;
  }
}

bool Silences::is_given_up(MinerIndex miner, VirtualTime now) {
  if (present_) present_->forget_before(miner, now);
  const bool is_down = present_ && present_->down_until(miner, now) > now;
  if (is_down) return has_been_silent(miner, now);
  const bool is_cut_off = has_cuts_ && messages_->end_of_cuts(messages_->hop_of(miner), now) > now;
  return is_cut_off && has_been_silent(miner, now);
}

network::FirstCut Silences::cut_before(MinerIndex miner, VirtualTime now) const {
  if (messages_ == nullptr) return {};
  const network::MessageHop hop = messages_->hop_of(miner);
  const VirtualTime earliest = std::max(VirtualTime{}, now - deadline_);
  const bool was_mostly_cut = messages_->time_cut(hop, {earliest, now}) > deadline_ / 2;
  if (!was_mostly_cut) return {};
  return messages_->first_cut(hop, earliest);
}

Duration Silences::delay_of_round_trip(MinerIndex miner, std::uint64_t message, VirtualTime time) const {
  const network::MessageFate there = messages_->fate(miner, network::Direction::to_hub, message, time);
  if (there.lost || there.retransmission_delay >= deadline_) return deadline_;
  const VirtualTime answered = later(time, there.retransmission_delay);
  const network::MessageFate back = messages_->fate(miner, network::Direction::to_node, message, answered);
  if (back.lost) return deadline_;
  return later(answered, back.retransmission_delay) - time;
}

VirtualTime Silences::reconnects_at(MinerIndex miner, std::uint64_t tag, VirtualTime now) {
  look_back(miner, now);  // This only speeds up the search of `nodes_`.
  VirtualTime time = now;
  for (std::uint64_t attempt = 0; attempt < network::kOutagesAhead; ++attempt) {
    // Wait until the miner is up. Without faults of messages, it is heard at once.
    if (nodes_) time = nodes_->next_up(miner, time);
    if (time == kNever || messages_ == nullptr) return time;
    const VirtualTime cut_until = messages_->end_of_cuts(messages_->hop_of(miner), time);
    if (cut_until > time) {
      time = cut_until;
      continue;
    }
    // The miner is up and not cut off, so try a round trip. Its faults are drawn by the number `message`, which is a
    // hash of the tag and the attempt. tie_rank() hashes only if its first argument is not 0.
    const std::uint64_t message = tie_rank(tag + 1, attempt);
    const Duration delay = delay_of_round_trip(miner, message, time);
    if (delay < deadline_) return later(time, delay);
    time = later(time, deadline_);
  }
  return kNever;
}

}  // namespace stakemine::protocol
