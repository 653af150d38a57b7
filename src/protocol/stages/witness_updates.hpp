// SPDX-License-Identifier: Apache-2.0
/// Enters the hash of each update in the recording of a stress test, so that a replay can name the miner whose update
/// differs.
#pragma once

#include "stakemine/core/digest.hpp"

#include "protocol/live/recording.hpp"
#include "protocol/run_parts.hpp"

namespace stakemine::protocol {

class WitnessUpdates final : public RoundStage {
 public:
  static constexpr bool kReadsSingleResults = true;

  /// \param parts must outlive this.
  explicit WitnessUpdates(RunParts& parts) : recording_(*parts.setup.recording) {}

  [[nodiscard]] std::string_view name() const override { return "witness_updates"; }
  std::optional<Request> begin(RoundState& round, engine::Context& /*context*/) override {
    using Kind = Recording::Kind;
    for (std::size_t update = 0; update < round.plan.size(); ++update) {
      if (round.updates.rows().columns == 0) break;  // The updates have no numbers.
      recording_.witness({Kind::update, round.plan.miner[update], hash_numbers(round.updates.row(update))});
    }

    // Ask the optional callback `has_enough` whether this round is the last. decide() records the answer and returns
    // it; in a replay, it returns the recorded answer instead.
    const bool has_enough = recording_.has_enough && recording_.has_enough();
    const bool is_last_round = recording_.decide({Kind::last, round.number, has_enough ? 1U : 0U}) != 0;
    if (is_last_round) round.ends_run = true;
    return std::nullopt;
  }

 private:
  Recording& recording_;
};

}  // namespace stakemine::protocol
