// SPDX-License-Identifier: Apache-2.0
/// The actors of miners and validators on real threads. A request names an errand, and each copy of it gets a reply.
#pragma once

#include "stakemine/engine/actor.hpp"

#include "protocol/live/live_errand.hpp"
#include "protocol/live/recording.hpp"
#include "protocol/messages.hpp"

namespace stakemine::protocol {

class LiveNodes final : public engine::ActorGroup {
 public:
  struct Order {
    LiveErrand* errand = nullptr;  ///< lives until the reply has arrived
  };
  struct Reply {
    std::uint64_t errand = 0;
    VirtualTime finished{};  ///< in real time
  };

  /// \param workload must outlive this, like \param recording, which may be null.
  LiveNodes(Workload& workload, const Recording* recording) : workload_(workload), recording_(recording) {}

  void receive(const engine::Message& message, engine::Context& context) override {
    LiveErrand& errand = *message.body.as<Order>().errand;
    errand.run(workload_, [this, &errand](LiveErrand::Step step) { on_step(errand, step); });
    const Reply reply{errand.id, context.now()};
    context.send(kCoordinator, static_cast<std::uint32_t>(MessageKind::response), engine::Body::of(reply),
                 errand.response_bytes);
  }
  /// The number of computations that began while another one ran.
  [[nodiscard]] std::uint64_t overlapping() const { return overlapping_.load(std::memory_order_relaxed); }

 private:
  /// Calls Recording::between_steps, and counts the computations that overlap. That call may hold the thread up, so
  /// `computing_` falls before it and rises after it.
  void on_step(const LiveErrand& errand, LiveErrand::Step step) {
    if (step == LiveErrand::Step::after_computing) computing_.fetch_sub(1, std::memory_order_relaxed);
    if (recording_ != nullptr && recording_->between_steps)
      recording_->between_steps(errand.id, static_cast<unsigned>(step));
    if (step == LiveErrand::Step::before_computing) {
      const int others = computing_.fetch_add(1, std::memory_order_relaxed);
      if (others > 0) overlapping_.fetch_add(1, std::memory_order_relaxed);
    }
  }

  Workload& workload_;
  const Recording* recording_;
  std::atomic<int> computing_{0};  // the computations that are running
  std::atomic<std::uint64_t> overlapping_{0};
};

}  // namespace stakemine::protocol
