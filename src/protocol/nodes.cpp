// SPDX-License-Identifier: Apache-2.0
#include "stakemine/protocol/nodes.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/now_ns.hpp"
#include "stakemine/protocol/messages.hpp"

#include "protocol/transport/request_gate.hpp"
#include "protocol/waits/critical_path.hpp"

namespace stakemine::protocol {
namespace {

// A thread serves the targets of a slice in order, so only its last one can end the request and needs a clock.
[[gnu::always_inline]] inline std::optional<Duration> visit_node(RoundStage& stage, RoundState& round, std::size_t target,
                                                                 VirtualTime now, std::size_t last_target) {
  CriticalPath* const path = round.path;
  if (path == nullptr || (path->measures_visits() && target != last_target)) return stage.respond(round, target, now);
  const std::int64_t began_ns = path->measures_visits() ? now_ns() : 0;
  const std::optional<Duration> busy = stage.respond(round, target, now);
  path->measures_visits() ? path->note_measured_visit(target, began_ns) : path->note_visit(target, now, busy);
  return busy;
}

}  // namespace

void Nodes::receive(const engine::Message& message, engine::Context& context) {
  STAKEMINE_ASSERT(message.kind == static_cast<std::uint32_t>(MessageKind::request));
  const auto item = message.body.as<engine::ScatterItem>();
  const RequestGate::Visit visit{*round_.gate, item.tag};
  if (!visit.is_admitted()) return;
  if (const auto busy = visit_node(*stages_[round_.stage], round_, item.index, context.now(), item.index))
    context.send(kCoordinator, static_cast<std::uint32_t>(MessageKind::response), message.body,
                 response_bytes(item.index), *busy);
}

bool Nodes::receive_requests(engine::RequestSlice& requests) {
  RoundStage& stage = *stages_[round_.stage];
  for (std::uint64_t target = requests.first(); target < requests.last(); ++target) {
    if (requests.arrival(target) == kNever) continue;
    if (const auto busy = visit_node(stage, round_, target, requests.arrival(target), requests.last() - 1))
      requests.respond(target, response_bytes(target), *busy);
  }
  return true;
}

}  // namespace stakemine::protocol
