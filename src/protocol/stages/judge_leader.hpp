// SPDX-License-Identifier: Apache-2.0
/// Draws the consequences of the vote on a leader's aggregate. Without a commit, the round is void: the model stays,
/// the work is lost, and miners are neither paid nor slashed. A forgery that a check has stopped is an offence.
#pragma once

#include "protocol/run_parts.hpp"

namespace stakemine::protocol {

class JudgeLeader final : public RoundStage {
 public:
  /// \param parts must outlive this.
  explicit JudgeLeader(RunParts& parts) : parts_(parts), leadership_(parts.leadership.value()) {}
  [[nodiscard]] std::string_view name() const override { return "judge_leader"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  std::optional<Request> on_responses(RoundState& round, const engine::Responses& responses,
                                      engine::Context& context) override;

 private:
  /// Adds a committed round to the totals, and marks the validators that lack its aggregate as behind.
  void count_commit();
  /// Restores the state that was saved at the start of the round.
  void undo_leaders_work(RoundState& round);
  /// Ends a round without a commit: counts it, undoes its work, and records all of its shards as lost.
  void make_void(RoundState& round, VirtualTime now);

  RunParts& parts_;
  Leadership& leadership_;
};

}  // namespace stakemine::protocol
