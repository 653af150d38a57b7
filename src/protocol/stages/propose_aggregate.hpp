// SPDX-License-Identifier: Apache-2.0
/// The leader sends the aggregate, true or forged, to all other validators. Those that check it then download the
/// updates and recompute it. The result is an opinion of each validator, by which it votes in commit_aggregate.
///
/// With VoteAfter::quorum, each validator gets the aggregate and the updates in one message, so that none waits for
/// another. The transfers end as soon as a quorum approves.
///
/// A validator that has missed an earlier commit has an outdated model, so it first fetches the current model. The
/// timeout of the vote begins only after the checks. A validator votes against the aggregate if its own check gave a
/// different result, or if it has not received the aggregate. Otherwise it approves.
///
/// All validators get the aggregate, so that each has the current model when its own turn comes. Each update that a
/// validator checks costs it `evaluation_time` and `evaluation_cost`.
#pragma once

#include "consensus/quorum.hpp"
#include "protocol/coroutine_stage.hpp"
#include "protocol/leader/validator_transfer.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::protocol {

class ProposeAggregate final : public CoroutineStage {
 public:
  /// \param parts must outlive this.
  explicit ProposeAggregate(RunParts& parts)
      : parts_(parts),
        validators_(*parts.setup.validators),
        leadership_(parts.leadership.value()),
        led_(leadership_.round),
        transfer_(parts) {}
  [[nodiscard]] std::string_view name() const override { return "propose_aggregate"; }
  std::optional<Duration> respond(RoundState&, std::size_t target, VirtualTime now) override {
    return transfer_.respond(target, now);
  }

 private:
  using Delivery = ValidatorTransfer::Delivery;

  StageSteps run(RoundState& round) override;
  /// Sets the proposal, and lists its deliveries. For an early vote, they include the checks.
  void propose(RoundState& round);
  /// Lets a dishonest leader change the round's aggregate. Returns whether the aggregate is forged.
  [[nodiscard]] bool forge(RoundState& round) const;
  /// Fills `unsent_` with a delivery of the aggregate to each validator, except the leader and those that have left.
  void list_deliveries(const RoundState& round, VirtualTime now);
  /// Whether the validator is faithful as a leader and as a voter, and has a rater that evaluates or rates all miners.
  [[nodiscard]] bool is_honest(std::uint32_t validator) const;
  /// Whether the validators that do not have this opinion hold a quorum: over two thirds of the stake.
  [[nodiscard]] bool has_quorum_without(Opinion opinion) const;
  /// Whether the vote is early: it begins as soon as a quorum approves, without waiting for the other checks.
  [[nodiscard]] bool votes_early() const { return leadership_.options.vote_after == consensus::VoteAfter::quorum; }
  /// Adds the updates and their evaluation if the validator checks this round's aggregate.
  void draw_check(const RoundState& round, Delivery& delivery) const;
  /// Draws which of the approving validators check the aggregate, and adds their downloads to `unsent_`.
  void draw_checks(const RoundState& round);
  /// Whether the validator has the current model, or gets it with this delivery.
  [[nodiscard]] bool has_state(const Delivery& delivery) const;
  /// Returns the opinion that the validator has once this delivery is done.
  [[nodiscard]] Opinion opinion_after(const RoundState& round, const Delivery& delivery) const;
  /// Records a delivery that is done, and sets its validator's opinion.
  void receive(const RoundState& round, const Delivery& delivery);
  /// Counts an approval for the early vote. \return whether a quorum approves.
  bool count_approval(std::uint32_t validator);
  /// The outage that keeps the leader from sending now, if there is one.
  [[nodiscard]] std::optional<network::Outage> outage_of_leader() const;
  /// Returns the request that sends all of `unsent_`.
  [[nodiscard]] Request request_deliveries(const RoundState& round);
  /// Sets the opinions of the validators. The deliveries whose messages were lost return to `unsent_`.
  void take_deliveries(const RoundState& round, const engine::Responses& responses);
  /// Whether lost deliveries must be sent again, because the validators that have an opinion are no quorum.
  [[nodiscard]] bool needs_lost_deliveries() const;

  RunParts& parts_;
  const ValidatorPopulation& validators_;
  Leadership& leadership_;
  LedRound& led_;
  ValidatorTransfer transfer_;
  // These members describe the current round.
  std::vector<Delivery> unsent_;
  std::optional<consensus::QuorumTally> approvals_;  // absent unless the vote begins early
  std::vector<std::uint64_t> stakes_;
};

}  // namespace stakemine::protocol
