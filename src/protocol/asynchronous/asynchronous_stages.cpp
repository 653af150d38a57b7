// SPDX-License-Identifier: Apache-2.0
#include "protocol/asynchronous/asynchronous_stages.hpp"

#include "stakemine/core/assert.hpp"

#include "protocol/messages.hpp"
#include "protocol/transport/request_conversation.hpp"
#include "protocol/transport/stage_driver.hpp"

#include <algorithm>

namespace stakemine::protocol {

// Nothing can affect the coordinator's own work, so the stages do not wait for it: their time runs ahead of the
// engine's. They act only through their requests.
class AsynchronousStages::ContextAhead final : public engine::Context {
 public:
  explicit ContextAhead(engine::Context& engine_context) : engine_(engine_context) {}

  void go_to(VirtualTime time) { time_ = time; }
  [[nodiscard]] bool is_ahead_of_engine() const { return time_ > engine_.now(); }

  [[nodiscard]] VirtualTime now() const override { return std::max(time_, engine_.now()); }
  [[nodiscard]] engine::ActorId self() const override { return engine_.self(); }
  void note(std::uint64_t value) override { engine_.note(value); }
  [[nodiscard]] engine::Totals totals() const override { return engine_.totals(); }
  void run_blocks(std::size_t count, const BlockWork& work) override { engine_.run_blocks(count, work); }

  engine::Sent send(engine::ActorId, std::uint32_t, const engine::Body&, std::uint64_t, Duration) override { refuse(); }
  void scatter(const engine::ScatterRequest&) override { refuse(); }
  engine::TimerId set_timer(Duration, std::uint32_t, const engine::Body&) override { refuse(); }
  bool cancel(engine::TimerId) override { refuse(); }
  void stop() override { refuse(); }

 private:
  [[noreturn]] static void refuse() { STAKEMINE_ASSERT(false, "a stage acts only through its requests"); }

  engine::Context& engine_;
  VirtualTime time_{};
};

Conversation& AsynchronousStages::conversation_of(std::uint64_t tag) {
  if ((tag & kStageTag) == kRatingTag) return ratings_;
  return *round_.single_messages;  // It carries the votes.
}

bool AsynchronousStages::begin() {
  ContextAhead stage_context{parts_.post->context()};
  has_voted_ = false;
  const bool has_request = run_stages(stages_, round_, stage_context);
  advance(has_request, stage_context);
  if (stage_context.is_ahead_of_engine()) {
    wake_at(stage_context.now());  // Wait until the engine's time has caught up with that of the stages.
  } else if (is_voting_) {
    send_vote();
  }
  return !is_voting_ && !stage_context.is_ahead_of_engine();
}

bool AsynchronousStages::end_wait() {
  if (is_voting_) send_vote();
  return !is_voting_;
}

void AsynchronousStages::advance(bool has_request, ContextAhead& stage_context) {
  while (has_request) {
    const Request& request = round_.request;
    if ((request.tag & kStageTag) == kRatingTag) {
      // No round waits for ratings, so the stage gets a prediction of their responses at once.
      const engine::Responses responses = ratings_.ask(*stages_[round_.stage]);
      has_request = continue_stages(stages_, round_, responses, stage_context);
    } else if (request.targets.empty()) {
      // A request to nobody only lets time pass.
      const Duration wait = request.timeout.value_or(Duration{0});
      stage_context.go_to(later(round_.request_sent, wait));
      has_request = continue_stages(stages_, round_, /*responses=*/{}, stage_context);
    } else {
      break;  // This is a vote, which needs real messages.
    }
  }
  is_voting_ = has_request;
}

void AsynchronousStages::send_vote() {
  has_voted_ = true;
  const VirtualTime now = parts_.post->context().now();
  parts_.post->begin(*round_.single_messages, now, [this] { continue_after_vote(); });
}

void AsynchronousStages::continue_after_vote() {
  ContextAhead stage_context{parts_.post->context()};
  const engine::Responses votes = round_.single_messages->responses();
  const bool has_request = continue_stages(stages_, round_, votes, stage_context);
  advance(has_request, stage_context);
  // Send the next vote at once if the stages have taken no time. In all other cases, end_wait() goes on when the engine
  // has reached the stages' time.
  if (is_voting_ && !stage_context.is_ahead_of_engine()) {
    send_vote();
  } else {
    wake_at(stage_context.now());
  }
}

void AsynchronousStages::wake_at(VirtualTime time) const {
  engine::Context& context = parts_.post->context();
  context.set_timer(time - context.now(), static_cast<std::uint32_t>(MessageKind::stages_over), engine::Body{});
}

}  // namespace stakemine::protocol
