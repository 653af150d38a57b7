// SPDX-License-Identifier: Apache-2.0
/// Ends an exchange in which miners go on computing: waits until everybody has the result and has finished the steps of
/// this round.
#pragma once

#include "stakemine/protocol/round_stage.hpp"
#include "stakemine/protocol/round_state.hpp"

#include "protocol/exchange/exchange_members.hpp"
#include "protocol/run_parts.hpp"

namespace stakemine::protocol {

class AwaitResults final : public RoundStage {
 public:
  explicit AwaitResults(RunParts& parts) : parts_(parts) {}
  [[nodiscard]] std::string_view name() const override { return "await_results"; }

  std::optional<Request> begin(RoundState& round, engine::Context& context) override {
    const Duration left = parts_.clocks->finish(round.number, exchange_members(round), context.now()) - context.now();
    if (left.count() == 0) return std::nullopt;
    if (const std::optional<MinerIndex> last = parts_.clocks->last_to_end())
      parts_.path.propose({{WaitKind::compute, parts_.clocks->ended(*last), last}});
    return Request{.timeout = left, .waits_for = WaitKind::upload};
  }

 private:
  RunParts& parts_;
};

}  // namespace stakemine::protocol
