// SPDX-License-Identifier: Apache-2.0
/// Gives the coordinator a time for each message (/protocol/message_time). It stands between the engine and all other
/// transports: a request departs, and a response arrives, only when the coordinator has handled it. A *tag* identifies
/// a request. A *probe* is a message that only asks whether a miner is there.
///
/// The `deadline` of an assignment begins when the assignment is due to be sent, even if the busy coordinator sends it
/// later. The history shows the due time as `sent_s`. An update counts as arrived only when the coordinator has handled
/// it.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/engine/transport.hpp"

#include "network/message_queue.hpp"
#include "protocol/transport/queue_times.hpp"

#include <deque>
#include <vector>

namespace stakemine::protocol {

/// The coordinator's messages must be passed in the order of their times.
class QueuedTransport final : public engine::Transport {
 public:
  /// \param inner, times must outlive this; `times` may be null. \param message_time ≥ 1 ns.
  QueuedTransport(engine::Transport& inner, Duration message_time, QueueTimes* times)
      : inner_(inner), queue_(message_time), times_(times) {}

  /// What the coordinator sends delays the responses that come after it. So a window must end before they are handled.
  [[nodiscard]] Duration lookahead() const override { return std::min(inner_.lookahead(), queue_.message_time()); }
  void send(std::span<const engine::Message> departures) override;
  [[nodiscard]] VirtualTime next_event() const override;
  void advance(VirtualTime until, std::vector<engine::Message>& arrivals) override;
  [[nodiscard]] std::uint64_t dropped() const override { return inner_.dropped(); }

  bool carry(const engine::Batch& batch, VirtualTime before, std::span<VirtualTime> arrivals) override;
  void cancel_late(engine::Batch::Way way, VirtualTime at, std::uint64_t bytes) override {
    inner_.cancel_late(way, at, bytes);
  }
  void begin_request(std::uint64_t tie_seed) override;
  [[nodiscard]] bool couples_directions() const override { return inner_.couples_directions(); }
  engine::CutTransfers end_request(VirtualTime end) override;

  /// The earliest time at which a response of this node will have been handled, if one waits at `now`. O(queue).
  [[nodiscard]] std::optional<VirtualTime> next_response_of(engine::ActorId node, VirtualTime now) const;

  void serialize(Archive& archive);

 private:
  [[nodiscard]] network::QueueDepth* depth() const { return times_ != nullptr ? &times_->depth() : nullptr; }
  /// Moves the responses that have passed the links up to this time from `reached_` to `queued_`. Each gets its turn:
  /// the time at which the coordinator will have handled it.
  void queue_responses(VirtualTime latest);
  /// Delays messages of the coordinator that are due together.
  void queue_request(std::span<engine::Message> messages);
  [[nodiscard]] bool carry_requests(const engine::Batch& batch, std::span<VirtualTime> arrivals);
  [[nodiscard]] bool carry_responses(const engine::Batch& batch, std::span<VirtualTime> arrivals);

  engine::Transport& inner_;
  network::MessageQueue queue_;
  QueueTimes* times_;
  std::uint64_t tie_seed_ = 0;            // of the open request
  std::deque<engine::Message> reached_;   // responses without a turn, with the times at which they passed the links
  std::deque<engine::Message> queued_;    // responses with the times at which they will have been handled
  std::vector<engine::Message> passing_;  // working memory
  std::vector<VirtualTime> departures_;
};

}  // namespace stakemine::protocol
