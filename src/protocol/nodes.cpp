// SPDX-License-Identifier: Apache-2.0
#include "protocol/nodes.hpp"

#include "stakemine/core/assert.hpp"

#include "core/platform/now_ns.hpp"
#include "protocol/messages.hpp"
#include "protocol/transport/request_gate.hpp"
#include "protocol/waits/critical_path.hpp"

namespace stakemine::protocol {
namespace {

// A thread serves the targets of a slice in order, so only its last one can end the request and needs a clock.
// The response goes to a function, because a copy of an optional stalls the processor.
[[gnu::always_inline]] inline void visit_node(RoundStage& stage, RoundState& round, std::size_t target, VirtualTime now,
                                              std::size_t last_target, const auto& respond) {
  CriticalPath* const path = round.path;
  const bool is_measured = path != nullptr && path->measures_visits() && target == last_target;
  const std::int64_t began_ns = is_measured ? now_ns() : 0;
  const std::optional<Duration> busy = stage.respond(round, target, now);
  if (is_measured) path->note_measured_visit(target, began_ns);
  if (path != nullptr && !path->measures_visits()) path->note_visit(target, now, busy);
  if (busy) respond(*busy);
}

}  // namespace

void Nodes::receive(const engine::Message& message, engine::Context& context) {
  STAKEMINE_ASSERT(message.kind == static_cast<std::uint32_t>(MessageKind::request));
  const auto item = message.body.as<engine::ScatterItem>();
  const RequestGate::Visit visit{*round_.gate, item.tag};
  if (!visit.is_admitted()) return;
  visit_node(*stages_[round_.stage], round_, item.index, context.now(), item.index, [&](Duration busy) {
    context.send(kCoordinator, static_cast<std::uint32_t>(MessageKind::response), message.body,
                 response_bytes(item.index), busy);
  });
}

bool Nodes::receive_requests(engine::RequestSlice& requests) {
  RoundStage& stage = *stages_[round_.stage];
  for (std::uint64_t target = requests.first(); target < requests.last(); ++target) {
    if (requests.arrival(target) == kNever) continue;
    visit_node(stage, round_, target, requests.arrival(target), requests.last() - 1,
               [&](Duration busy) { requests.respond(target, response_bytes(target), busy); });
  }
  return true;
}

}  // namespace stakemine::protocol
