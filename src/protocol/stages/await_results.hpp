// SPDX-License-Identifier: Apache-2.0
/// Ends an exchange in which miners go on computing: waits until everybody has the result and has finished the steps of
/// this round.
#pragma once

#include "protocol/exchange/exchange_members.hpp"
#include "protocol/round_stage.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_parts.hpp"

namespace stakemine::protocol {

class AwaitResults final : public RoundStage {
 public:
  explicit AwaitResults(RunParts& parts) : parts_(parts) {}
  [[nodiscard]] std::string_view name() const override { return "await_results"; }

  std::optional<Request> begin(RoundState& round, engine::Context& context) override {
    // A miner that has only checked others is in no ring.
    const auto members = parts_.setup.exchange.is_direct() ? distinct_miners(round.plan) : exchange_members(round);
    const Duration left = parts_.clocks->finish(round.number, members, context.now()) - context.now();
    if (left.count() == 0) return std::nullopt;
    if (const std::optional<MinerIndex> last = parts_.clocks->last_to_end()) propose_steps_of(*last, context.now());
    return Request{.timeout = left, .waits_for = WaitKind::upload};
  }

 private:
  void propose_steps_of(MinerIndex miner, VirtualTime now) const {
    const VirtualTime ended = std::max(now, parts_.clocks->ended(miner));
    const network::Availability* const outages = parts_.setup.availability;
    const Duration paused = outages != nullptr ? outages->time_down(miner, network::WhenDown::pause, {now, ended}) : Duration{};
    parts_.path.propose({{WaitKind::paused, now + paused, miner}, {WaitKind::compute, ended, miner}});
  }

  RunParts& parts_;
};

}  // namespace stakemine::protocol
