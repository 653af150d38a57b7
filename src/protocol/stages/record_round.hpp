// SPDX-License-Identifier: Apache-2.0
/// Ends the round: completes its record and passes it to the history and the observers.
#pragma once

#include "stakemine/protocol/round_history.hpp"

#include "protocol/round_stage.hpp"
#include "protocol/run_parts.hpp"
#include "protocol/stages/running_median.hpp"

namespace stakemine::protocol {

class RecordRound final : public RoundStage {
 public:
  /// \param parts must outlive this.
  explicit RecordRound(RunParts& parts) : parts_(parts), history_(parts.setup.wanted_rounds) {}

  [[nodiscard]] std::string_view name() const override { return "record_round"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  void serialize(Archive& archive) override { archive(history_, events_, commit_latencies_s_); }
  void report(const RoundState& round, RunOutcome& outcome) const override;
  /// Sets the metrics that no stage measures: the times, and the faults of messages.
  static void complete_metrics(const ProtocolSetup& setup, RoundState& round, VirtualTime now);

 private:
  RunParts& parts_;
  RoundHistory history_;
  EventDigest events_;  // as in the digest of the last round
  RunningMedian commit_latencies_s_;
};

}  // namespace stakemine::protocol
