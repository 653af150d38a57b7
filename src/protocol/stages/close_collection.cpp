// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/close_collection.hpp"

#include "core/tie_rank.hpp"
#include "protocol/books/spare_copies.hpp"
#include "protocol/grouped_updates.hpp"
#include "protocol/shared_metrics.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::optional<Request> CloseCollection::begin(RoundState& round, engine::Context& context) {
  const bool is_replicated = parts_.setup.protocol.replication.copies > 1;
  round.accepted_work.resize(parts_.population.size());

  // Turns updates into what the aggregation rule will get: one result for each range, merged by miner.
  const auto prepare_for_rule = [&](WorkPlan& plan, UpdateStore& updates) {
    if (is_replicated) keep_updates(plan, updates, first_copies(round, plan));
    parts_.aggregator.merge_miners(plan, updates);
  };
  parts_.aggregator.weigh_by_reports(round);

  // Let the attackers replace their updates. An attacker may first try the aggregation rule on the round's updates.
  // For that trial, they must be prepared, unless each miner has a single update already.
  RoundAggregator::Select prepare_trial;
  if (!round.one_update_per_miner) prepare_trial = prepare_for_rule;
  parts_.aggregator.apply_attacks(round, /*first_update=*/0, runner_of(context), prepare_trial);

  // Accept the first copy of each range.
  if (is_replicated) remove_spare_copies(parts_, round, first_copies(round, round.plan));
  parts_.accept(round.plan);
  if (parts_.setup.exchange.is_gossip()) forge_models(round);
  round.record.metrics.set(kLostShards, parts_.lost_shards(round.plan));
  return std::nullopt;
}

std::vector<std::size_t> CloseCollection::first_copies(const RoundState& round, const WorkPlan& plan) const {
  // A random rank decides between copies that have arrived at the same time.
  const std::uint64_t seed = parts_.tie_seed(RunParts::Tie::copy, round.number);
  const auto arrival_order = [&](std::size_t update) {
    return std::pair{round.copy_arrivals[update], tie_rank(seed, update)};
  };
  const auto first_shard = [&](std::size_t update) { return plan.shards[update].first; };

  std::vector<std::size_t> earliest;
  for_each_group(plan.size(), first_shard, [&](std::span<const std::size_t> copies) {
    earliest.push_back(*std::ranges::min_element(copies, {}, arrival_order));
  });
  std::ranges::sort(earliest);
  return earliest;
}

void CloseCollection::forge_models(const RoundState& round) {
  if (!round.updates.is_stored() || parts_.workload.update_size() == 0) return;
  for (std::size_t update = 0; update < round.plan.size(); ++update) {
    const MinerIndex miner = round.plan.miner[update];
    if (parts_.population.behavior(miner).is_honest()) continue;
    parts_.workload.forge_own_model(miner, round.updates.row(update));
  }
}

}  // namespace stakemine::protocol
