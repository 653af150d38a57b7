// SPDX-License-Identifier: Apache-2.0
/// Sends the model to the miners, which meanwhile go on computing. Without overlap, the assignments contain the model,
/// and collect_updates sends them.
#pragma once

#include "protocol/round_stage.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_parts.hpp"

namespace stakemine::protocol {

class SendModel final : public RoundStage {
 public:
  explicit SendModel(RunParts& parts) : parts_(parts) {}
  [[nodiscard]] std::string_view name() const override { return "send_model"; }

  std::optional<Request> begin(RoundState& round, engine::Context&) override {
    return Request{.targets = round.assignments.actor,
                   .bytes = round.assignments.bytes,
                   .response_bytes = kNoBytes,
                   .timeout = parts_.setup.protocol.deadline(),
                   .travelling = engine::Travelling::requests,
                   .waits_for = WaitKind::queue};
  }
  std::optional<Request> on_responses(RoundState& round, const engine::Responses& responses,
                                      engine::Context& context) override {
    parts_.clocks->receive_model(round.number - 1, round.assignments.actor, responses, round.request_sent,
                                 context.now());
    return std::nullopt;
  }
  std::optional<Duration> respond(RoundState&, std::size_t, VirtualTime) override { return Duration{0}; }

 private:
  static constexpr std::uint64_t kNoBytes[] = {0};
  RunParts& parts_;
};

}  // namespace stakemine::protocol
