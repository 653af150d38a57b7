// SPDX-License-Identifier: Apache-2.0
/// Miners fetch all others' updates from the store, once all of them are there (the exchange "all_gather").
#pragma once

#include "stakemine/protocol/messages.hpp"
#include "stakemine/protocol/round_stage.hpp"
#include "stakemine/protocol/round_state.hpp"

#include "protocol/exchange/exchange_members.hpp"
#include "protocol/run_parts.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace stakemine::protocol {

class FetchUpdates final : public RoundStage {
 public:
  explicit FetchUpdates(RunParts& parts) : parts_(parts) {}
  [[nodiscard]] std::string_view name() const override { return "fetch_updates"; }

  std::optional<Request> begin(RoundState& round, engine::Context&) override {
    const std::size_t updates = round.plan.size();
    if (updates == 0) return std::nullopt;
    std::vector<std::uint32_t> own(parts_.population.size());
    for (const MinerIndex miner : round.plan.miner) ++own[miner];
    actors_.clear();
    bytes_.clear();
    for (const MinerIndex miner : exchange_members(round)) {
      actors_.push_back(actor_of(miner));
      bytes_.push_back((updates - own[miner]) * parts_.workload.update_message_bytes());
    }
    return Request{.targets = actors_,
                   .bytes = bytes_,
                   .response_bytes = kNoBytes,
                   .timeout = parts_.setup.protocol.deadline(),
                   .travelling = engine::Travelling::requests,
                   .waits_for = WaitKind::upload};
  }
  std::optional<Request> on_responses(RoundState& round, const engine::Responses& responses,
                                      engine::Context& context) override {
    parts_.clocks->receive(round.number, actors_, responses, round.request_sent, context.now());
    return std::nullopt;
  }
  std::optional<Duration> respond(RoundState&, std::size_t, VirtualTime) override { return Duration{0}; }

 private:
  static constexpr std::uint64_t kNoBytes[] = {0};
  RunParts& parts_;
  std::vector<engine::ActorId> actors_;
  std::vector<std::uint64_t> bytes_;
};

}  // namespace stakemine::protocol
