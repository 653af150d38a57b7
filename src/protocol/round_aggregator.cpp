// SPDX-License-Identifier: Apache-2.0
#include "protocol/round_aggregator.hpp"

#include "stakemine/engine/actor.hpp"

#include "network/tree/tree_network.hpp"
#include "protocol/apply_attacks.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace stakemine::protocol {

BlockRunner runner_of(engine::Context& context) {
  return [&context](std::size_t count, const BlockWork& work) { context.run_blocks(count, work); };
}

RoundAggregator::RoundAggregator(const Setup& setup) : setup_(setup) {
  // The weighted mean of weighted means is the mean of all updates, which can be streamed.
  if (setup.tree != nullptr && !setup.tree->relays_updates() && !setup.rule->is_weighted_mean())
    local_rule_ = std::make_unique<TreeRule>(TreeRule::Setup{setup.rule, setup.tree, setup.seed});
  if (setup.gossip != nullptr && !setup.rule->is_weighted_mean()) {
    setup.gossip->leave_changes_to_rule();
    GossipRule::Setup groups{.rule = setup.rule, .models = setup.gossip, .seed = setup.seed};
    local_rule_ = std::make_unique<GossipRule>(groups);
    groups.makes_steps = true;
    stepping_rule_ = std::make_unique<GossipRule>(groups);
  }
  if (local_rule_ != nullptr) setup_.rule = local_rule_.get();
  if (setup.rule == nullptr || !setup.rule->uses_ratings()) return;
  ratings_.resize(setup.population->size());
  selected_.resize(setup.population->size());
}

aggregation::Updates RoundAggregator::updates_of(const RoundState& round, const BlockRunner& runner) const {
  // The buffers of a model follow its parameters, and are no part of an update.
  const std::span<const double> model = setup_.workload->parameters();
  return {.rows = round.updates.rows(),
          .weights = round.plan.weight,
          .hostile = setup_.hostile,
          .senders = round.plan.miner,
          .round = round.number,
          .random = KeyedRandom{setup_.seed, Purpose::bucketing, 0, round.number},
          .runner = runner,
          .ratings = ratings_,
          .parameters = model.first(std::min(model.size(), setup_.workload->update_size())),
          .tie_seed = tie_seed(round.number)};
}

std::uint64_t RoundAggregator::tie_seed(Round round) const {
  return std::max<std::uint64_t>(1, KeyedRandom{setup_.seed, Purpose::rating_ties, 0, round}.bits());
}

void RoundAggregator::weigh_by_report(WorkPlan& plan, std::size_t update) const {
  if (setup_.aggregation_weight_source != aggregation::WeightSource::samples) return;
  if (const auto samples = setup_.workload->reported_samples(plan.miner[update])) plan.weight[update] = *samples;
}

void RoundAggregator::weigh_by_reports(RoundState& round) const {
  if (!round.updates.is_stored() || round.updates.rows().columns == 0) return;
  for (std::size_t update = 0; update < round.plan.size(); ++update) weigh_by_report(round.plan, update);
}

aggregation::Aggregate RoundAggregator::aggregate(RoundState& round, const aggregation::Updates& updates) {
  if (round.combine) return round.combine(round, updates);
  const aggregation::Aggregator& applied = stepping_rule_ != nullptr ? *stepping_rule_ : *setup_.rule;
  aggregation::Aggregate aggregate = round.updates.aggregate(
      applied, updates, round.plan, memory_, [&](std::size_t update) { weigh_by_report(round.plan, update); });
  if (aggregate.selected)
    for (const std::size_t update : *aggregate.selected) ++selected_[round.plan.miner[update]];
  return aggregate;
}

void RoundAggregator::merge_miners(WorkPlan& plan, UpdateStore& updates) const {
  plan.merged_samples.reserve(plan.size());
  for (std::size_t update = plan.merged_samples.size(); update < plan.size(); ++update)
    plan.merged_samples.push_back(setup_.workload->samples(plan.shards[update]));
  merge_updates_of_miners(plan, updates, setup_.aggregation_weight_source == aggregation::WeightSource::samples);
}

void RoundAggregator::attack_merged(RoundState& round, const BlockRunner& runner) const {
  WorkPlan plan = round.plan;
  UpdateStore updates = round.updates;
  merge_miners(round.plan, round.updates);
  apply_attacks(round, 0, runner, {});
  for (std::size_t update = 0; update < plan.size(); ++update) {
    const MinerIndex miner = plan.miner[update];
    if (setup_.population->behavior(miner).is_honest() || round.is_paused_attacker(miner)) continue;
    const auto merged = std::ranges::lower_bound(round.plan.miner, miner) - round.plan.miner.begin();
    std::ranges::copy(round.updates.row(static_cast<std::size_t>(merged)), updates.row(update).begin());
  }
  round.plan = std::move(plan);
  round.updates = std::move(updates);
}

void RoundAggregator::apply_attacks(RoundState& round, std::size_t first_update, const BlockRunner& runner,
                                    const Select& select) const {
  if (!round.updates.is_stored() || round.updates.rows().columns == 0) return;
  if (std::ranges::all_of(setup_.population->groups, [](const auto& group) { return group.behavior->is_honest(); })) return;
  if (select && setup_.attacks == AttackedUnit::miner) return attack_merged(round, runner);
  const auto try_rule = [&]() -> std::optional<std::vector<double>> {
    aggregation::Memory memory = memory_;
    aggregation::Updates updates = updates_of(round, runner);
    WorkPlan plan;
    std::optional<UpdateStore> reduced;
    if (select) {
      plan = round.plan;
      select(plan, reduced.emplace(round.updates));
      updates.rows = reduced->rows();
      updates.weights = plan.weight;
      updates.senders = plan.miner;
    }
    aggregation::Aggregate aggregate = setup_.rule->try_aggregate(updates, memory);
    if (aggregate.refused()) return std::nullopt;
    return std::move(aggregate.result);
  };
  MergeSeen merge;
  if (setup_.attacks == AttackedUnit::part) merge = std::bind_front(&RoundAggregator::merge_miners, this);
  protocol::apply_attacks(setup_.seed, *setup_.population, try_rule, round, first_update, merge);
}

}  // namespace stakemine::protocol
