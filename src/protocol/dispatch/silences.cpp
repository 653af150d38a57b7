// SPDX-License-Identifier: Apache-2.0
#include "protocol/dispatch/silences.hpp"

#include <algorithm>

namespace stakemine::protocol {

Silences::Silences(const network::Availability* nodes, network::MessageFaults* messages, Duration deadline)
    : messages_(messages), deadline_(deadline) {
  if (nodes != nullptr) nodes_ = *nodes;
}

VirtualTime Silences::end_of_outages(MinerIndex miner, VirtualTime time) const {
  return std::max(nodes_ ? nodes_->down_until(miner, time) : time,
                  messages_ != nullptr ? messages_->end_of_cuts(messages_->hop_of(miner), time) : time);
}

VirtualTime Silences::begin_around(MinerIndex miner, VirtualTime time, VirtualTime now) {
  const VirtualTime earliest = std::max(VirtualTime{}, now - deadline_);
  if (nodes_) nodes_->forget_before(miner, earliest);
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

}  // namespace stakemine::protocol
