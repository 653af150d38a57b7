// SPDX-License-Identifier: Apache-2.0
/// The actors of miners and validators. They pass each request to the stage that sent it, which computes the response.
#pragma once

#include "stakemine/engine/actor.hpp"

#include "protocol/round_stage.hpp"
#include "protocol/round_state.hpp"

#include <cstdint>

namespace stakemine::protocol {

class Nodes final : public engine::ActorGroup {
 public:
  /// \param stages, \param round must outlive the run. \param grain see engine::ActorGroup::grain.
  Nodes(RoundPipeline& stages, RoundState& round, std::uint32_t grain)
      : stages_(stages), round_(round), grain_(grain) {}

  [[nodiscard]] engine::Guarantee guarantee() const override { return engine::Guarantee::responds_only; }
  [[nodiscard]] std::uint32_t grain() const override { return grain_; }
  void receive(const engine::Message& message, engine::Context& context) override;
  [[nodiscard]] bool receive_requests(engine::RequestSlice& requests) override;

 private:
  [[nodiscard]] std::uint64_t response_bytes(std::size_t target) const {
    const auto bytes = round_.request.response_bytes;
    return bytes.size() == 1 ? bytes.front() : bytes[target];
  }

  RoundPipeline& stages_;
  RoundState& round_;
  std::uint32_t grain_;
};

}  // namespace stakemine::protocol
