// SPDX-License-Identifier: Apache-2.0
/// Aggregates the round's updates by the aggregation rule, and measures how much influence attackers had.
#pragma once

#include "protocol/round_stage.hpp"
#include "protocol/run_outcome.hpp"
#include "protocol/run_parts.hpp"

#include <vector>

namespace stakemine::protocol {

class AggregateUpdates final : public RoundStage {
 public:
  static constexpr Metric kMetrics[] = {
      {"updated", "", Combine::sum, MetricGroup::update},
      {"attacker_weight_share", "", Combine::mean, MetricGroup::update, Shown::if_nonzero},
      // The shares of the attackers' and of all other updates that the rule did not use (attack_meter.hpp).
      {"attack_rejected", "", Combine::mean, MetricGroup::attack_effect},
      {"honest_rejected", "", Combine::mean, MetricGroup::attack_effect},
      {"attack_let_through", "", Combine::mean, MetricGroup::attack_effect},
      {"rejected", "updates", Combine::sum, MetricGroup::work, Shown::always},  // invalid: e.g. not finite
  };

  /// \param parts must outlive this.
  explicit AggregateUpdates(RunParts& parts) : parts_(parts) {}

  [[nodiscard]] std::string_view name() const override { return "aggregate_updates"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  void serialize(Archive& archive) override { archive(parts_.aggregator, weights_); }
  void report(const RoundState& round, RunOutcome& outcome) const override;

 private:
  /// Merges the updates of each miner into one, and multiplies their weights by the miners' reputations.
  void merge_and_weight(RoundState& round) const;
  /// Returns for each update whether it is an attack; empty if none is. Also records the attackers' share of the
  /// weight.
  [[nodiscard]] std::vector<bool> find_attacks(RoundState& round) const;
  /// For updates without numbers: rejects those of the miners that would send infinities.
  void reject_by_behavior(RoundState& round, const std::vector<bool>& is_attack) const;
  void count_weights(const WorkPlan& plan);
  void aggregate(RoundState& round, const std::vector<bool>& is_attack, const BlockRunner& runner);

  RunParts& parts_;
  WeightTotals weights_;
  double streamed_s_ = 0;  // real time to compute and sum streamed updates
};

}  // namespace stakemine::protocol
