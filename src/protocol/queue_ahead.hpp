// SPDX-License-Identifier: Apache-2.0
/// The coordinator's time for the messages of a request that runs ahead of the clock (stages_ahead.hpp).
#pragma once

#include "stakemine/protocol/messages.hpp"
#include "stakemine/protocol/round_stage.hpp"

#include "protocol/live/live_network.hpp"
#include "protocol/queued_transport.hpp"
#include "protocol/virtual_carrier.hpp"

#include <vector>

namespace stakemine::protocol {

/// These messages wait for those that are in the coordinator's queue already. Later messages of miners wait for them.
class QueueAhead {
 public:
  /// \param request must outlive this. \param now the engine's time.
  QueueAhead(const RunParts& parts, const Request& request, VirtualTime now) : request_(request), now_(now) {
    const VirtualCarrier* const carrier = parts.setup.carrier;
    if (carrier == nullptr) return;
    if (parts.live != nullptr) of_miners_ = parts.live->message_queue();
    if (carrier->queue != nullptr) of_miners_ = &carrier->queue->queue_at(now);
    if (of_miners_ == nullptr) return;
    own_ = *of_miners_;
    times_ = carrier->queue_times;
  }

  /// Returns the departure for each target.
  [[nodiscard]] std::vector<VirtualTime> send_all(VirtualTime due) {
    std::vector<VirtualTime> departures(request_.targets.size(), due);
    if (of_miners_ == nullptr) return departures;
    own_.send_all(due, {request_.tag, request_.tie_seed}, departures);
    for (std::size_t target = 0; target < departures.size(); ++target) {
      (void)of_miners_->handle(now_);
      if (times_ != nullptr) times_->note_request(node_of(target), request_.tag, departures[target] - due);
    }
    return departures;
  }

  /// Returns when a response has been handled. \param reached must not decrease from call to call.
  [[nodiscard]] VirtualTime receive(std::size_t target, VirtualTime reached) {
    if (of_miners_ == nullptr) return reached;
    (void)of_miners_->handle(now_);
    if (times_ != nullptr) times_->note_response(node_of(target), request_.tag, reached);
    return own_.handle(reached);
  }

 private:
  [[nodiscard]] std::uint32_t node_of(std::size_t target) const { return miner_of(request_.targets[target]); }

  const Request& request_;
  VirtualTime now_;
  network::MessageQueue own_;
  network::MessageQueue* of_miners_ = nullptr;
  QueueTimes* times_ = nullptr;
};

}  // namespace stakemine::protocol
