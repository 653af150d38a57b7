// SPDX-License-Identifier: Apache-2.0
/// Finds the validator that leads the round. Turns follow the stakes. A leader that is down costs a timeout; the next
/// ones come from a copy of the priorities, so that later turns stay as they are (CometBFT, "Proposer selection").
/// The one that takes over finishes the term. After the first round of a term, it is drawn by stake.
///
/// The setting `attempts` limits both the attempts to vote and the attempts to find a leader. If no leader is found,
/// the round ends without work.
#pragma once

#include "consensus/proposer_rotation.hpp"
#include "protocol/coroutine_stage.hpp"
#include "protocol/leader/validator_transfer.hpp"

#include <cstdint>
#include <vector>

namespace stakemine::protocol {

class ElectLeader final : public CoroutineStage {
 public:
  static constexpr Metric kMetrics[] = {{"leader", "", Combine::last, MetricGroup::leader}};

  /// \param parts must outlive this.
  explicit ElectLeader(RunParts& parts);
  [[nodiscard]] std::string_view name() const override { return "elect_leader"; }
  std::optional<Duration> respond(RoundState&, std::size_t target, VirtualTime now) override {
    return transfer_.respond(target, now);
  }
  void serialize(Archive& archive) override { archive(leadership_, rotation_, leadership_.term_leader, rounds_left_); }
  void report(const RoundState& round, RunOutcome& outcome) const override;

 private:
  StageSteps run(RoundState& round) override;
  void begin_round(const RoundState& round);
  /// Makes the leader of the term the first candidate. It begins a new term if that is due.
  void name_first_candidate();
  /// Saves the state that is restored if the round is void, which means that it ends without a commit.
  void save_committed_state(const RoundState& round);
  /// Whether the candidate is up, and not silent.
  [[nodiscard]] bool is_candidate_available();
  /// Makes the candidate the round's leader, and determines its successor and the time at which it fails.
  void take_office(RoundState& round, VirtualTime now);
  /// Whether this round is the first of a term.
  [[nodiscard]] bool begins_term() const { return rounds_left_ + 1 == leadership_.options.term; }
  /// Chooses another validator than the candidate, if there is one. Those that this round has not tried come first.
  [[nodiscard]] std::uint32_t next_other(Round round);
  /// Gives the network's hub the bandwidths of this node.
  void use_own_link(std::uint32_t node) const;
  /// Ends a round that has found no leader.
  void give_up(RoundState& round);
  void leave_without_work(RoundState& round) const;

  RunParts& parts_;
  Leadership& leadership_;
  ValidatorTransfer transfer_;
  consensus::ProposerRotation rotation_;
  std::uint64_t rounds_left_ = 0;  // of the term, after the current round
  // These members describe the current round.
  consensus::ProposerRotation retries_;  // a copy of `rotation_`, which names the candidates after the first
  std::vector<std::uint64_t> stakes_;
  std::vector<std::uint64_t> untried_;  // the stakes, with 0 for each validator that has been a candidate
  std::uint32_t candidate_ = 0;
  std::uint64_t attempts_left_ = 0;
};

}  // namespace stakemine::protocol
