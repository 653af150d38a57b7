// SPDX-License-Identifier: Apache-2.0
#include "experiment/resources/compared_updates.hpp"

#include "stakemine/core/error.hpp"

#include "aggregation/pair_distances.hpp"
#include "aggregation/pre/pre_aggregators.hpp"
#include "core/tree_sum.hpp"
#include "experiment/config/check_tree.hpp"

#include <algorithm>
#include <string>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// The first step or rule that compares all pairs; empty if there is none, or if an earlier step leaves fewer updates.
std::string comparing_rule(const aggregation::AggregationConfig& section) {
  for (const auto& step : section.pre) {
    if (step.make()->bytes_per_pair() > 0) return step.name();
    if (step.is<aggregation::Bucketing>() || step.make()->uses_ratings()) return {};
  }
  return section.rule.make()->bytes_per_pair() > 0 ? section.rule.name() : std::string{};
}

// Miners that hold rows, or whose quota is a whole shard.
std::uint64_t miners_sure_of_work(const Network& network, const protocol::Workload& workload) {
  const std::span<const protocol::ShardRange> held = workload.shards_of_miners();
  const std::span<const std::uint64_t> weights = network.allocation_weights();
  const double total = tree_sum_of(weights.size(), [&](std::size_t i) { return static_cast<double>(weights[i]); });
  const auto shards = static_cast<double>(workload.shards());
  std::uint64_t count = 0;
  for (std::size_t miner = 0; miner < weights.size(); ++miner) {
    const bool has_rows = held.empty() ? static_cast<double>(weights[miner]) * shards >= total : held[miner].count > 0;
    if (has_rows && weights[miner] > 0) ++count;
  }
  return count;
}

}  // namespace

void check_compared_updates(const Network& network, const protocol::Workload& workload) {
  constexpr std::uint64_t kMaxCompared = aggregation::PairDistances::kMaximumRows;
  const ExperimentConfig& config = network.config;
  const protocol::ProtocolConfig& rules = config.protocol;
  const std::string rule = comparing_rule(config.aggregation);
  if (rule.empty() || workload.update_size() == 0 || config.miner_count() <= kMaxCompared) return;
  if (rules.is_asynchronous() || rules.quorum || rules.deadline_s || rules.verification) return;
  if (config.exchange.may_end_early()) return;
  std::uint64_t updates = miners_sure_of_work(network, workload);
  if (const auto drawn = network.task->clients()) updates = std::min(updates, drawn->among(updates));
  updates = updates * updates_at_once(config).most / config.miner_count();
  if (updates <= kMaxCompared) return;
  throw UserError(fmt::format(
      R"({}: /aggregation: "{}" compares at most {} updates, but a round has {}; draw fewer miners, aggregate in a )"
      R"(tree, or choose a rule such as "trimmed_mean")",
      config.file, rule, kMaxCompared, updates));
}

}  // namespace stakemine::experiment
