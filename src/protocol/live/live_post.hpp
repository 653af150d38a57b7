// SPDX-License-Identifier: Apache-2.0
/// Carries conversations on real threads. The nodes compute on the pool. Post::awaited() is the conversation for whose
/// end the coordinator waits. Each Errand has a LiveErrand (`live`), which the node's thread shares.
#pragma once

#include "stakemine/protocol/workload.hpp"

#include "protocol/live/live_network.hpp"
#include "protocol/live/timer_queue.hpp"
#include "protocol/transport/post.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace stakemine::protocol {

class LivePost final : public Post {
 public:
  /// All parameters must outlive this.
  LivePost(engine::Context& context, TimerQueue& timers, LiveNetwork& network, Workload& workload)
      : context_(context), timers_(timers), network_(network), workload_(workload) {}

  void send(Conversation& conversation, std::span<const Errand> errands) override;
  std::optional<VirtualTime> cancel(Conversation& conversation, std::uint32_t slot) override;
  [[nodiscard]] std::optional<VirtualTime> really_done(const Conversation& conversation,
                                                       std::uint32_t slot) const override {
    return open_.at({&conversation, slot}).live->done;
  }
  void remind(const Reminder& reminder) override;
  [[nodiscard]] engine::Context& context() override { return context_; }

  /// Sets a timer that ends the awaited conversation, if it is already complete. Call it after begin(), because a
  /// conversation that has sent nothing gets no other event.
  void check_soon();
  /// Returns the traffic since the last call.
  [[nodiscard]] Traffic take_traffic() { return std::exchange(traffic_, {}); }

 private:
  struct Open {
    Errand errand;
    LiveNetwork::Handle live;
    engine::TimerId deadline;
  };
  using Key = std::pair<const Conversation*, std::uint32_t>;  // only for finding an errand, so its order has no effect

  void drop_reminders() override;
  /// Makes the record of an errand, starts its deadline and counts its request. It sends nothing yet.
  [[nodiscard]] LiveNetwork::Handle open(Conversation& conversation, const Errand& errand);
  /// Sets the timer that ends the errand when it is overdue, if it has a timeout.
  [[nodiscard]] engine::TimerId set_deadline(Conversation& conversation, const Errand& errand);
  /// Passes a response to the conversation, and ends its errand if that is still open.
  void take_response(Conversation& conversation, const Errand& errand, const LiveErrand& live, VirtualTime arrival);
  /// Ends the wait for an open errand, whether it was answered or not, and returns it.
  Errand close(Conversation& conversation, std::uint32_t slot);

  engine::Context& context_;
  TimerQueue& timers_;
  LiveNetwork& network_;
  Workload& workload_;
  std::map<Key, Open> open_;
  std::vector<engine::TimerId> reminders_;
  Traffic traffic_;
};

}  // namespace stakemine::protocol
