// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/silences.hpp"

#include "core/tie_rank.hpp"

#include <algorithm>

namespace stakemine::protocol {

Silences::Silences(const network::Availability* nodes, network::MessageFaults* messages, Duration deadline)
    : present_(nodes),
      messages_(messages),
      has_cuts_(messages != nullptr && messages->has_cuts()),
      deadline_(deadline) {
  if (nodes != nullptr) nodes_ = *nodes;
}

VirtualTime Silences::look_back(MinerIndex miner, VirtualTime now) {
  const VirtualTime earliest = std::max(VirtualTime{}, now - deadline_);
  if (nodes_) nodes_->forget_before(miner, earliest);
  return earliest;
}

VirtualTime Silences::end_of_outages(MinerIndex miner, VirtualTime time) const {
  return std::max(nodes_ ? nodes_->down_until(miner, time) : time,
                  messages_ != nullptr ? messages_->end_of_cuts(messages_->hop_of(miner), time) : time);
}

VirtualTime Silences::begin_around(MinerIndex miner, VirtualTime time, VirtualTime now) {
  const VirtualTime earliest = look_back(miner, now);
  // A deadline may contain many outages. So the search begins at a recent time at which the miner was heard.
  constexpr int kFinestShare = 1024;
  VirtualTime heard = std::max(earliest, time - Duration{1});
  while (heard > earliest && end_of_outages(miner, heard) > heard)
    heard = std::max(earliest, heard - std::max(time - heard, deadline_ / kFinestShare));
  for (;;) {
    const VirtualTime begins =
        std::min(nodes_ ? nodes_->next_down(miner, earliest, heard) : kNever,
                 messages_ != nullptr ? messages_->first_cut(messages_->hop_of(miner), heard).time : kNever);
    for (heard = begins; heard < time && end_of_outages(miner, heard) > heard;) heard = end_of_outages(miner, heard);
    if (heard >= time) return begins;
  }
}

bool Silences::is_given_up(MinerIndex miner, VirtualTime now) {
  const bool is_silent = (present_ != nullptr && present_->down_until(miner, now) > now) ||
                         (has_cuts_ && messages_->end_of_cuts(messages_->hop_of(miner), now) > now);
  return is_silent && has_been_silent(miner, now);
}

network::FirstCut Silences::cut_before(MinerIndex miner, VirtualTime now) const {
  if (messages_ == nullptr) return {};
  const network::MessageHop hop = messages_->hop_of(miner);
  const VirtualTime earliest = std::max(VirtualTime{}, now - deadline_);
  if (messages_->time_cut(hop, {earliest, now}) <= deadline_ / 2) return {};
  return messages_->first_cut(hop, earliest);
}

Duration Silences::delay_of_round_trip(MinerIndex miner, std::uint64_t message, VirtualTime time) const {
  const network::MessageFate there = messages_->fate(miner, network::Direction::to_hub, message, time);
  if (there.lost || there.retransmission_delay >= deadline_) return deadline_;
  const VirtualTime answered = later(time, there.retransmission_delay);
  const network::MessageFate back = messages_->fate(miner, network::Direction::to_node, message, answered);
  return back.lost ? deadline_ : later(answered, back.retransmission_delay) - time;
}

VirtualTime Silences::reconnects_at(MinerIndex miner, std::uint64_t tag, VirtualTime now) {
  look_back(miner, now);
  VirtualTime time = now;
  for (std::uint64_t attempt = 0; attempt < network::kOutagesAhead; ++attempt) {
    if (nodes_) time = nodes_->next_up(miner, time);
    if (time == kNever || messages_ == nullptr) return time;
    if (const VirtualTime ends = messages_->end_of_cuts(messages_->hop_of(miner), time); ends > time) {
      time = ends;
      continue;
    }
    const Duration delay = delay_of_round_trip(miner, tie_rank(tag + 1, attempt), time);
    if (delay < deadline_) return later(time, delay);
    time = later(time, deadline_);
  }
  return kNever;
}

}  // namespace stakemine::protocol
