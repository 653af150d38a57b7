// SPDX-License-Identifier: Apache-2.0
/// Takes a round of an asynchronous run through its stages. Votes are messages like the miners', and share the links
/// with them. Audits take the coordinator's own time. No round waits for ratings.
///
/// An audit compares an update with the correct update, computed on the model that the miner got with its assignment. A
/// wrong update fills one slot in the buffer that collects the round's updates, but is neither used nor paid. Votes and
/// audits can delay the end of a round. Meanwhile, miners finish their current work, but get no new work until the
/// round has ended. Otherwise, updates could pile up faster than they are committed.
///
/// The messages needed for ratings share the links with all other messages, and are counted in the traffic of the round
/// in which they reach the validators.
#pragma once

#include "protocol/asynchronous/rating_traffic.hpp"
#include "protocol/round_stage.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_parts.hpp"

#include <cstdint>

namespace stakemine::protocol {

/// While the stages take time, the coordinator handles no update. It gets the timer MessageKind::stages_over whenever
/// it must call end_wait().
class AsynchronousStages {
 public:
  /// All parameters must outlive this.
  AsynchronousStages(RunParts& parts, RoundPipeline& stages, RoundState& round)
      : parts_(parts), stages_(stages), round_(round), ratings_(parts, round) {}

  /// Runs the round's stages from the first one. \return whether all have ended at once.
  [[nodiscard]] bool begin();
  /// Handles the timer: sends the vote that is due, if there is one. \return whether the stages have ended.
  [[nodiscard]] bool end_wait();

  /// Whether a stage needs a vote of the validators, or waits for one. The stages' state cannot be saved meanwhile.
  [[nodiscard]] bool is_voting() const { return is_voting_; }
  /// Whether the latest round had a vote.
  [[nodiscard]] bool has_voted() const { return has_voted_; }

  /// Returns the handler of the rating or of the vote with this tag.
  [[nodiscard]] Conversation& conversation_of(std::uint64_t tag);

 private:
  /// A context with a clock of its own. Stages that take time move that clock ahead of the engine's.
  class ContextAhead;

  /// Runs the stages until one needs a vote, or until the round is complete. Sets `is_voting_` to say which.
  /// \param has_request is whether the current stage has made a request, which is then `round_.request`.
  void advance(bool has_request, ContextAhead& stage_context);
  /// Sends the round's request to the validators.
  void send_vote();
  /// Passes the validators' responses to the current stage, and runs the stages further.
  void continue_after_vote();
  /// Sets the timer MessageKind::stages_over.
  void wake_at(VirtualTime time) const;

  RunParts& parts_;
  RoundPipeline& stages_;
  RoundState& round_;
  RatingTraffic ratings_;
  bool is_voting_ = false;
  bool has_voted_ = false;
};

}  // namespace stakemine::protocol
