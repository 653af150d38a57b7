// SPDX-License-Identifier: Apache-2.0
/// Miners fetch the others' updates from the store, once all of them are there (the exchange "all_gather"). If
/// aggregation begins with the step "best_rated", they fetch only the updates that it will keep.
#pragma once

#include "protocol/round_stage.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_parts.hpp"

#include <cstdint>
#include <vector>

namespace stakemine::protocol {

class FetchUpdates final : public RoundStage {
 public:
  static constexpr bool kReadsSingleResults = true;

  explicit FetchUpdates(RunParts& parts) : parts_(parts) {}
  [[nodiscard]] std::string_view name() const override { return "fetch_updates"; }

  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  std::optional<Request> on_responses(RoundState& round, const engine::Responses& responses,
                                      engine::Context& context) override {
    parts_.clocks->receive(round.number, actors_, responses, round.request_sent, context.now());
    return std::nullopt;
  }
  std::optional<Duration> respond(RoundState&, std::size_t, VirtualTime) override { return Duration{0}; }

 private:
  /// The miners whose updates are fetched, ascending.
  [[nodiscard]] std::vector<MinerIndex> wanted_senders(const RoundState& round) const;

  static constexpr std::uint64_t kNoBytes[] = {0};
  RunParts& parts_;
  std::vector<engine::ActorId> actors_;
  std::vector<std::uint64_t> bytes_;
};

}  // namespace stakemine::protocol
