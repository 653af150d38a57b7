// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/aggregate_updates.hpp"

#include "core/tree_sum.hpp"
#include "protocol/run_outcome.hpp"
#include "protocol/shared_metrics.hpp"
#include "protocol/stopwatch.hpp"

#include <algorithm>

namespace stakemine::protocol {
namespace {

const MetricId kAttackLetThrough{"attack_let_through"}, kAttackRejected{"attack_rejected"},
    kAttackerWeightShare{"attacker_weight_share"}, kHonestRejected{"honest_rejected"}, kRejected{"rejected"};

void record_rejected(RoundState& round) {
  MetricRow& metrics = round.record.metrics;
  for (const std::size_t update : round.aggregate.rejected) {
    round.offences.push_back({.kind = RoundOffence::Kind::invalid_update, .holder = round.plan.miner[update]});
    metrics.add(kLostShards, round.plan.shards[update].count);
  }
  metrics.set(kRejected, round.aggregate.rejected.size());
}

}  // namespace

std::optional<Request> AggregateUpdates::begin(RoundState& round, engine::Context& context) {
  parts_.tally.count_accepted(round);
  merge_and_weight(round);
  const std::vector<bool> is_attack = find_attacks(round);
  round.aggregate = {};
  if (parts_.workload.update_size() == 0) {
    reject_by_behavior(round, is_attack);
    return std::nullopt;
  }
  round.record.metrics.set(kUpdated, 0);
  if (round.plan.size() == 0) {
    round.last_refusal = round.why_no_update.empty() ? round.refusal : round.why_no_update;
    if (round.last_refusal.empty()) round.last_refusal = "no update arrived";
    return std::nullopt;
  }
  aggregate(round, is_attack, runner_of(context));
  if (parts_.setup.protocol.is_asynchronous() || parts_.workload.clients()) count_weights(round.plan);
  return std::nullopt;
}

void AggregateUpdates::merge_and_weight(RoundState& round) const {
  if (!round.one_update_per_miner) parts_.aggregator.merge_miners(round.plan, round.updates);
  if (const Reputations* reputations = parts_.reputations_for(AppliesTo::aggregation))
    for (std::size_t update = 0; update < round.plan.size(); ++update)
      round.plan.weight[update] *= reputations->factor(round.plan.miner[update]);
}

std::vector<bool> AggregateUpdates::find_attacks(RoundState& round) const {
  std::vector<bool> is_attack;
  double attackers = 0;
  const bool all_are_honest =
      std::ranges::all_of(parts_.population.groups, [](const auto& group) { return group.behavior->is_honest(); });
  for (std::size_t update = 0; !all_are_honest && update < round.plan.size(); ++update) {
    const MinerIndex miner = round.plan.miner[update];
    if (parts_.population.behavior(miner).is_honest()) continue;
    attackers += round.plan.weight[update];
    if (round.is_paused_attacker(miner)) continue;
    is_attack.resize(round.plan.size());
    is_attack[update] = true;
  }
  round.record.metrics.set(kAttackerWeightShare, attackers > 0 ? attackers / tree_sum(round.plan.weight) : 0.0);
  return is_attack;
}

void AggregateUpdates::aggregate(RoundState& round, const std::vector<bool>& is_attack, const BlockRunner& runner) {
  std::optional<Stopwatch> watch;
  if (!round.updates.is_stored()) watch.emplace(streamed_s_);
  const aggregation::Memory before = is_attack.empty() ? aggregation::Memory{} : parts_.aggregator.memory();
  aggregation::Updates updates = parts_.aggregator.updates_of(round, runner);
  if (!is_attack.empty()) updates.diagnostics = aggregation::Diagnostics::used_shares;
  round.aggregate = parts_.aggregator.aggregate(round, updates);
  MetricRow& metrics = round.record.metrics;
  if (!is_attack.empty()) {
    const AttackMeasure measure = measure_attack(parts_.aggregator.rule(), updates, is_attack, round.aggregate, before,
                                                 parts_.setup.attack_meter);
    metrics.set(kAttackRejected, measure.rejected);
    metrics.set(kHonestRejected, measure.honest_rejected);
    metrics.set(kAttackLetThrough, measure.let_through);
  }
  record_rejected(round);
  metrics.set(kUpdated, !round.aggregate.refused());
  if (round.aggregate.refused()) round.last_refusal = round.aggregate.refusal;  // The model does not change.
}

void AggregateUpdates::reject_by_behavior(RoundState& round, const std::vector<bool>& is_attack) const {
  const Population& population = parts_.population;
  for (std::size_t update = 0; update < is_attack.size(); ++update) {
    const PopulationGroup& group = population.groups[population.group[round.plan.miner[update]]];
    if (is_attack[update] && !group.forgery.is_valid) round.aggregate.rejected.push_back(update);
  }
  if (!round.aggregate.rejected.empty()) record_rejected(round);
}

void AggregateUpdates::count_weights(const WorkPlan& plan) {
  const double total = tree_sum(plan.weight);
  if (total == 0) return;
  weights_.given.resize(parts_.population.size());
  weights_.shares.resize(parts_.population.size());
  for (std::size_t update = 0; update < plan.size(); ++update) {
    weights_.given[plan.miner[update]] += plan.weight[update];
    weights_.shares[plan.miner[update]] += plan.weight[update] / total;
  }
}

void AggregateUpdates::report(const RoundState& round, RunOutcome& outcome) const {
  outcome.last_refusal = round.last_refusal;
  outcome.streamed_compute_s = streamed_s_;
  outcome.selected = parts_.aggregator.selected();
  outcome.weights = weights_;
}

}  // namespace stakemine::protocol
