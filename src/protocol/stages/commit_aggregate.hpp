// SPDX-License-Identifier: Apache-2.0
/// Lets the validators vote on the round's aggregate before it counts. A proposer proposes the aggregate's digest, and
/// all validators prevote, precommit and commit; each step needs more than two thirds of the stake. If a proposal
/// fails, the next proposer tries. The coordinator relays the votes and has no vote itself. A phase ends at a
/// quorum for one value, when all validators have responded, or at its timeout.
#pragma once

#include "stakemine/consensus/consensus_rule.hpp"

#include "consensus/proposer_rotation.hpp"
#include "consensus/quorum.hpp"
#include "consensus/safety.hpp"
#include "consensus/voter.hpp"
#include "protocol/coroutine_stage.hpp"
#include "protocol/run_outcome.hpp"
#include "protocol/run_parts.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::protocol {

class CommitAggregate final : public CoroutineStage, private engine::WaitCondition {
 public:
  static constexpr Metric kMetrics[] = {
      {"commit_attempts", "proposers", Combine::sum, MetricGroup::votes},
      {"commit_latency_s", "s", Combine::mean, MetricGroup::votes},
  };

  /// \param parts must outlive this.
  explicit CommitAggregate(RunParts& parts);

  [[nodiscard]] std::string_view name() const override { return "commit_aggregate"; }
  std::optional<Duration> respond(RoundState& round, std::size_t target, VirtualTime now) override;
  void serialize(Archive& archive) override { archive(rotation_, observer_, request_, totals_); }
  void report(const RoundState& round, RunOutcome& outcome) const override;

  /// Size of a vote or a proposal on the wire, in bytes: a digest, a signature and the round.
  static constexpr std::uint64_t kVoteBytes = 104;

 private:
  enum class Phase { propose, prevote, precommit, commit };
  /// To divide the vote, equivocating validators vote for one digest towards one half of the honest validators, and for
  /// another towards the other half. So each vote has two values, one for each half; honest votes have equal values.
  using BallotPair = std::array<consensus::Ballot, 2>;

  StageSteps run(RoundState& round) override;
  void begin_vote(const RoundState& round);
  [[nodiscard]] bool may_attempt() const;
  void begin_attempt();
  [[nodiscard]] Request make_request(Phase phase);
  [[nodiscard]] bool is_met_by(std::uint64_t index) override;
  [[nodiscard]] std::uint32_t validator_of(std::size_t target) const {
    return votes_.phase == Phase::propose ? votes_.proposer : electorate_.members[target];
  }
  /// The vote of an honest validator in the current phase.
  [[nodiscard]] consensus::Ballot vote(std::uint32_t validator);
  void take_votes(const RoundState& round, const engine::Responses& responses);
  void note_absences(Wait wait, Duration timeout, const engine::Responses& responses);
  void count_votes(const engine::Responses& responses);
  [[nodiscard]] bool has_quorum() const;
  /// The quorum that a validator sees in the votes relayed to it and its own vote, which the coordinator may not have
  /// received.
  [[nodiscard]] std::optional<consensus::Ballot> quorum_seen(std::uint32_t validator) const;
  void observe_safety(Round round);
  void finish(RoundState& round);

  struct Electorate {
    std::vector<std::uint32_t> members;    // the validators with stake; one in jail has none
    std::vector<std::uint64_t> stakes;     // [validators] scaled so that the sum fits into 62 bits
    std::vector<std::uint8_t> half;        // [validators] to which half each belongs, 0 or 1; see BallotPair
    std::vector<consensus::Voter> voters;  // [validators]
  };
  // The votes of a phase. Each validator writes its own; the coordinator relays those that have arrived.
  struct PhaseVotes {
    Phase phase = Phase::propose;
    std::uint32_t proposer = 0;
    std::uint64_t proof = 0;       // the attempt in which the proposal had a quorum of prevotes, or 0
    std::vector<WorkTimes> times;  // [validators] of this phase
    std::array<std::optional<consensus::QuorumTally>, 2> so_far;   // the votes of this phase, while they arrive
    BallotPair proposal;                                           // received from the proposer
    std::vector<BallotPair> ballots, previous_ballots;             // [validators] of this phase and of the previous one
    std::vector<std::uint8_t> arrived;                             // [validators] whether the previous vote has arrived
    std::array<std::optional<consensus::QuorumTally>, 2> tallies;  // votes that have arrived, as relayed to each half
  };
  struct Message {
    std::vector<engine::ActorId> targets;
    std::vector<std::uint64_t> bytes;  // [targets]
  };
  struct RoundVote {
    VirtualTime began{};
    std::uint64_t digest = 0;                 // of the round's aggregate
    std::uint64_t false_digest = 0;           // for which equivocators also vote
    consensus::Ballot committed;              // the digest for which the coordinator has seen a quorum, if any
    std::uint64_t attempts = 0;               // number of proposals
    double latency_s = 0;                     // from `began` to the quorum of precommits, or to the last timeout
    std::vector<std::uint32_t> equivocators;  // validators with contradictory votes, ascending
    std::array<consensus::ProvenDigest, 2> proven{};  // the latest digest for which each half has seen a quorum
    std::vector<std::uint8_t> has_voted, has_failed;  // [validators] in any phase; the second in the latest attempt
  };

  RunParts& parts_;
  LedRound* led_;  // null without leaders; a leader makes all proposals of its round
  const ValidatorPopulation& validators_;
  consensus::QuorumOptions options_;
  consensus::ProposerRotation rotation_;
  consensus::SafetyObserver observer_;
  CommitTotals totals_;
  std::uint64_t request_ = 0;
  Electorate electorate_;
  PhaseVotes votes_;
  Message message_;
  RoundVote round_vote_;
};

}  // namespace stakemine::protocol
