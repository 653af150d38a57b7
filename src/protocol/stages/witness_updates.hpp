// SPDX-License-Identifier: Apache-2.0
/// Enters the hash of each update in the recording of a stress test, so that a difference has a miner.
#pragma once

#include "stakemine/core/digest.hpp"

#include "protocol/live/recording.hpp"
#include "protocol/run_parts.hpp"

namespace stakemine::protocol {

class WitnessUpdates final : public RoundStage {
 public:
  /// \param parts must outlive this.
  explicit WitnessUpdates(RunParts& parts) : recording_(*parts.setup.recording) {}

  [[nodiscard]] std::string_view name() const override { return "witness_updates"; }
  std::optional<Request> begin(RoundState& round, engine::Context& /*context*/) override {
    using Kind = Recording::Kind;
    for (std::size_t update = 0; update < round.plan.size() && round.updates.rows().columns > 0; ++update)
      recording_.witness({Kind::update, round.plan.miner[update], hash_numbers(round.updates.row(update))});
    const bool has_enough = recording_.has_enough && recording_.has_enough();
    if (recording_.decide({Kind::last, round.number, has_enough ? 1U : 0U}) != 0) round.ends_run = true;
    return std::nullopt;
  }

 private:
  Recording& recording_;
};

}  // namespace stakemine::protocol
