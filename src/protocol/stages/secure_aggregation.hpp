// SPDX-License-Identifier: Apache-2.0
/// Takes the place of collect_updates if the coordinator must not see single updates. A round has four phases: keys,
/// shares, masked update, unmasking (privacy/secure_sum.hpp). Each is one request to the miners that answered all
/// earlier ones. If too few are left, the round is given up.
///
/// Nothing is encrypted. The run adds up the integers that masks would hide, and simulates the time and the traffic
/// of masking.
#pragma once

#include "stakemine/privacy/secure_sum.hpp"

#include "protocol/coroutine_stage.hpp"
#include "protocol/privacy_setup.hpp"
#include "protocol/run_parts.hpp"

#include <string>
#include <vector>

namespace stakemine::protocol {

class SecureAggregation final : public CoroutineStage {
 public:
  static constexpr Metric kMetrics[] = {{"given_up", "rounds", Combine::sum}};

  /// \param parts must outlive this.
  explicit SecureAggregation(RunParts& parts)
      : parts_(parts), config_(parts.setup.privacy->config.secure_aggregation.value()) {}

  [[nodiscard]] std::string_view name() const override { return "secure_aggregation"; }
  std::optional<Duration> respond(RoundState& round, std::size_t target, VirtualTime now) override;
  void serialize(Archive& archive) override;
  void report(const RoundState& round, RunOutcome& outcome) const override;

 private:
  StageSteps run(RoundState& round) override;
  void begin_round(RoundState& round);
  /// How long a round with too few miners waits for absent ones; nothing if it ends at once.
  [[nodiscard]] std::optional<Duration> wait_for_absent_miners() const;
  [[nodiscard]] Request begin_phase(RoundState& round, VirtualTime now);
  void end_phase(RoundState& round, const engine::Responses& responses);
  /// Adds the bytes and the time of the phase that has ended to the totals.
  void record_phase(const RoundState& round, const engine::Responses& responses, VirtualTime now);
  /// Removes the miners that did not answer.
  void keep_present(RoundState& round, const engine::Responses& responses, VirtualTime now);
  /// Enters the assignment of a miner that does not reach the phase in which it would compute.
  void enter_unstarted(RoundState& round, std::size_t update, AssignmentRecord record);
  /// Puts the miners that answered the first phase into a random order.
  void form_ring(Round round);
  /// [ring] the number of phases that each member has answered.
  [[nodiscard]] std::vector<std::uint8_t> answers_of_ring() const;
  void give_up(RoundState& round, std::string reason, VirtualTime now);
  [[nodiscard]] Request wait_for_updates() const;

  RunParts& parts_;
  privacy::SecureAggregationConfig config_;
  SecureAggregationOutcome totals_;
  // Of the current round:
  privacy::AggregationPlan plan_;
  std::uint8_t phase_ = 0;  // from 1; 0 before the first
  VirtualTime phase_began_{};
  std::uint64_t response_bytes_ = 0;    // of the current request
  std::vector<WorkTimes> times_;        // [targets] of the current request
  std::vector<MinerIndex> asked_;       // all participants
  std::vector<std::uint8_t> answered_;  // [asked] number of phases that each has answered
  std::vector<std::size_t> present_;    // indices into `asked_` of the miners that have answered all phases so far
  std::vector<std::size_t> ring_;       // indices into `asked_`
};

}  // namespace stakemine::protocol
