// SPDX-License-Identifier: Apache-2.0
#include "protocol/coordinator.hpp"

#include "protocol/messages.hpp"
#include "protocol/transport/request_conversation.hpp"
#include "protocol/transport/request_gate.hpp"
#include "protocol/transport/stage_driver.hpp"
#include "protocol/transport/virtual_carrier.hpp"

namespace stakemine::protocol {

void Coordinator::start(engine::Context& context) {
  begin_rounds(context);
}

void Coordinator::on_gathered(const engine::Responses& responses, engine::Context& context) {
  round_.gate->close();
  continue_stages(stages_, round_, responses, context) ? send(context) : begin_rounds(context);
}

void Coordinator::receive(const engine::Message& message, engine::Context& context) {
  // The timer ends the coordinator's own busy time, or a conversation.
  // Any other message is a response that missed its request's timeout.
  if (message.origin != engine::Origin::timer) return;
  on_gathered(round_.request.targets.empty() ? engine::Responses{} : round_.single_messages->responses(), context);
}

void Coordinator::begin_rounds(engine::Context& context) {
  while (round_.finished != rounds_ && !round_.ends_run) {
    round_.begin_next(context.now());
    if (run_stages(stages_, round_, context)) return send(context);
  }
  context.stop();
}

void Coordinator::send(engine::Context& context) {
  Request& request = round_.request;
  const auto wait = [&](Duration time) {
    context.set_timer(time, static_cast<std::uint32_t>(MessageKind::busy_time_over), {});
  };
  // The coordinator is busy by itself, or no miner was drawn.
  if (request.targets.empty() && request.conversation == nullptr) return wait(request.timeout.value_or(Duration{0}));
  if (request.tag == 0 && request.conversation == nullptr) request.tag = kStageTag | ++requests_;
  const bool has_single_messages = request.conversation != nullptr || !request.given_up.empty() || request.awaits_setups;
  if (round_.carrier != nullptr && has_single_messages) {
    VirtualCarrier::Carried carried = round_.carrier->carry(round_.single_messages->of_request(), context);
    round_.single_messages->take(std::move(carried.traffic));
    return wait(carried.takes);
  }
  round_.gate->open(request.tag);
  const bool cancels = request.may_end_early() || request.travelling != engine::Travelling::both;
  context.scatter({.kind = static_cast<std::uint32_t>(MessageKind::request),
                   .response_kind = static_cast<std::uint32_t>(MessageKind::response),
                   .tag = request.tag,
                   .targets = request.targets,
                   .bytes = request.bytes,
                   .deadline = request.timeout,
                   .quorum = request.required,
                   .late = cancels ? engine::LateResponses::cancelled : engine::LateResponses::delivered,
                   .travelling = request.travelling,
                   .condition = request.condition,
                   .tie_seed = request.tie_seed});
}

}  // namespace stakemine::protocol
