// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/close_collection.hpp"

#include "core/tie_rank.hpp"
#include "protocol/books/spare_copies.hpp"
#include "protocol/checks/recomputation.hpp"
#include "protocol/grouped_updates.hpp"
#include "protocol/shared_metrics.hpp"
#include "protocol/stages/take_majority.hpp"

#include <algorithm>

namespace stakemine::protocol {

std::optional<Request> CloseCollection::begin(RoundState& round, engine::Context& context) {
  const ReplicationConfig& replication = parts_.setup.protocol.replication;
  const bool is_replicated = replication.copies > 1, takes_first = replication.take == Take::first;
  round.accepted_work.resize(parts_.population.size());
  const auto select = [&](WorkPlan& plan, UpdateStore& updates) {
    if (is_replicated)
      keep_updates(plan, updates,
                   takes_first ? first_copies(round, plan)
                               : majority_copies(plan, {round, parts_.population, plan, updates}, replication.copies));
    parts_.aggregator.merge_miners(plan, updates);
  };
  parts_.aggregator.weigh_by_reports(round);
  parts_.aggregator.apply_attacks(round, 0, runner_of(context),
                                  round.one_update_per_miner ? RoundAggregator::Select{} : select);
  if (!takes_first) return std::nullopt;  // TakeMajority chooses among the copies.
  if (is_replicated) remove_spare_copies(parts_, round, first_copies(round, round.plan));
  parts_.accept(round.plan);
  if (parts_.setup.exchange.is_gossip()) forge_models(round);
  round.record.metrics.set(kLostShards, parts_.lost_shards(round.plan));
  return std::nullopt;
}

std::vector<std::size_t> CloseCollection::first_copies(const RoundState& round, const WorkPlan& plan) const {
  const std::uint64_t seed = parts_.tie_seed(RunParts::Tie::copy, round.number);
  const auto order = [&](std::size_t update) { return std::pair{round.copy_arrivals[update], tie_rank(seed, update)}; };
  std::vector<std::size_t> first;
  for_each_group(
      plan.size(), [&](std::size_t update) { return plan.shards[update].first; },
      [&](std::span<const std::size_t> copies) { first.push_back(*std::ranges::min_element(copies, {}, order)); });
  std::ranges::sort(first);
  return first;
}

void CloseCollection::forge_models(const RoundState& round) {
  if (!round.updates.is_stored() || parts_.workload.update_size() == 0) return;
  for (std::size_t update = 0; update < round.plan.size(); ++update)
    if (const MinerIndex miner = round.plan.miner[update]; !parts_.population.behavior(miner).is_honest())
      parts_.workload.forge_own_model(miner, round.updates.row(update));
}

}  // namespace stakemine::protocol
