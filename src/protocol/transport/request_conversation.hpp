// SPDX-License-Identifier: Apache-2.0
/// Runs the request of any stage on a Post, as one errand for each target. The engine's scatter gives the same times
/// much faster, but only in virtual time, on idle links, and if no target is given up before the others.
#pragma once

#include "protocol/round_stage.hpp"
#include "protocol/round_state.hpp"
#include "protocol/transport/post.hpp"
#include "protocol/transport/setup_gate.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::protocol {

class RequestConversation final : public Conversation {
 public:
  /// All parameters must outlive this. \param gate is null if miners need no set-up.
  RequestConversation(RoundPipeline& stages, RoundState& round, Workload& workload, SetupGate* gate)
      : stages_(stages), round_(round), workload_(workload), gate_(gate) {}

  /// The conversation that carries the round's request: the stage's own, or this one. Call it once for each request.
  [[nodiscard]] Conversation& of_request() {
    Conversation& conversation = round_.request.conversation != nullptr ? *round_.request.conversation : *this;
    return round_.request.awaits_setups ? gate_->around(conversation) : conversation;
  }

  /// Takes the traffic of that conversation, which has ended. If it was the stage's own, or had set-ups, this adds the
  /// traffic to the round's metrics. Otherwise the stage's driver counts it, from responses().
  void take(Traffic traffic);
  /// For the stage; valid until the next request begins.
  [[nodiscard]] engine::Responses responses() const;

  void begin(Post& post, VirtualTime now) override;
  void on_response(const Errand& errand, Post& post, VirtualTime now) override;
  void on_overdue(const Errand& errand, Post& post, VirtualTime now) override;
  void on_reminder(std::uint64_t key, Post& post, VirtualTime now) override;
  [[nodiscard]] bool is_complete() const override { return is_complete_; }
  void end(Post& post, VirtualTime now) override;
  [[nodiscard]] std::optional<Duration> serve(const Errand& errand, VirtualTime arrival) override;
  [[nodiscard]] std::uint64_t response_bytes(const Errand& errand) const override;
  [[nodiscard]] std::size_t slots() const override { return round_.request.targets.size(); }
  [[nodiscard]] std::uint64_t tie_seed() const override { return round_.request.tie_seed; }
  [[nodiscard]] Computation computation(const Errand& errand) override;
  void take_values(const Errand& errand, std::vector<double>& values) override;

 private:
  /// The errand's index among the targets; nothing if it belongs to an earlier request.
  [[nodiscard]] std::optional<std::uint32_t> target_of(const Errand& errand) const;
  [[nodiscard]] IndexRange updates_of(std::uint32_t target) const;
  /// Records that the target's errand has ended. The last one completes the request.
  /// \param really_done when the node's thread has finished its work; absent in virtual time.
  void close(std::uint32_t target, std::optional<VirtualTime> really_done);
  /// Cancels the target's open errand, and closes it.
  void give_up(std::uint32_t target, Post& post);

  RoundPipeline& stages_;
  RoundState& round_;
  Workload& workload_;
  SetupGate* gate_;
  std::vector<VirtualTime> arrivals_;  // [targets], like the next one
  std::vector<bool> is_open_;
  std::uint64_t responses_ = 0, open_ = 0;
  std::uint64_t tag_ = 0;     // 0 between requests
  VirtualTime due_ = kNever;  // the request's deadline
  bool is_complete_ = false;
  Traffic traffic_;
};

}  // namespace stakemine::protocol
