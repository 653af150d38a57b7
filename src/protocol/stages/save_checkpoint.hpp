// SPDX-License-Identifier: Apache-2.0
/// Saves a checkpoint if one is due.
#pragma once

#include "protocol/checkpoint_sink.hpp"
#include "protocol/round_stage.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_parts.hpp"

namespace stakemine::protocol {

class SaveCheckpoint final : public RoundStage {
 public:
  /// \param parts must outlive this.
  explicit SaveCheckpoint(RunParts& parts) : sink_(*parts.setup.checkpoints) {}

  [[nodiscard]] std::string_view name() const override { return "save_checkpoint"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override {
    if (!sink_.is_due()) return std::nullopt;
    // Saving is impossible while messages are in transit, such as late ratings. It is then tried after the next round.
    if (const auto state = context.at_rest()) sink_.save(round.finished, *state);
    return std::nullopt;
  }

 private:
  CheckpointSink& sink_;
};

}  // namespace stakemine::protocol
