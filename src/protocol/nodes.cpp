// SPDX-License-Identifier: Apache-2.0
#include "stakemine/protocol/nodes.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/protocol/messages.hpp"

#include "protocol/transport/request_gate.hpp"

namespace stakemine::protocol {

void Nodes::receive(const engine::Message& message, engine::Context& context) {
  STAKEMINE_ASSERT(message.kind == static_cast<std::uint32_t>(MessageKind::request));
  const auto item = message.body.as<engine::ScatterItem>();
  const RequestGate::Visit visit{*round_.gate, item.tag};
  if (!visit.is_admitted()) return;
  if (const auto busy = stages_[round_.stage]->respond(round_, item.index, context.now()))
    context.send(kCoordinator, static_cast<std::uint32_t>(MessageKind::response), message.body,
                 response_bytes(item.index), *busy);
}

bool Nodes::receive_requests(engine::RequestSlice& requests) {
  RoundStage& stage = *stages_[round_.stage];
  for (std::uint64_t target = requests.first(); target < requests.last(); ++target) {
    if (requests.arrival(target) == kNever) continue;
    if (const auto busy = stage.respond(round_, target, requests.arrival(target)))
      requests.respond(target, response_bytes(target), *busy);
  }
  return true;
}

}  // namespace stakemine::protocol
