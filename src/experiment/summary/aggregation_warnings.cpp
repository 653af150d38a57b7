// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/aggregation_warnings.hpp"

#include "aggregation/pre/pre_aggregators.hpp"
#include "aggregation/rule/distance_rules.hpp"

#include <algorithm>
#include <limits>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// Counts the updates of a run, each with the weight that its miner has in a usual round.
struct UsualWeights {
  double smallest = std::numeric_limits<double>::infinity();
  double updates = 0, dishonest_updates = 0;
  double total = 0, dishonest = 0;
};

UsualWeights usual_weights(const Network& network, const NetworkRun& run, const protocol::Workload& workload) {
  const auto held = workload.shards_of_miners();
  const auto weight_of = [&](MinerIndex miner) {
    if (run.weighting == aggregation::WeightSource::equal) return 1.0;
    if (run.weighting == aggregation::WeightSource::stake)
      return static_cast<double>(network.population.stake.units[miner]);
    if (!held.empty()) return workload.samples(held[miner]);
    return workload.samples({.first = 0, .count = workload.shards()}) / static_cast<double>(workload.shards()) *
           static_cast<double>(run.shards[miner]) / static_cast<double>(run.results[miner]);
  };
  UsualWeights usual;
  for (MinerIndex miner = 0; miner < run.results.size(); ++miner) {
    if (run.results[miner] == 0) continue;
    const double weight = weight_of(miner), updates = static_cast<double>(run.results[miner]);
    if (weight == 0) continue;
    usual.smallest = std::min(usual.smallest, weight);
    usual.updates += updates;
    usual.total += updates * weight;
    if (network.population.behavior(miner).is_honest()) continue;
    usual.dishonest_updates += updates;
    usual.dishonest += updates * weight;
  }
  return usual;
}

void warn_of_light_attackers(const UsualWeights& usual, Warnings& warnings) {
  constexpr double kNotableFactor = 2;
  const double of_updates = usual.dishonest_updates / usual.updates, of_weight = usual.dishonest / usual.total;
  if (of_updates <= kNotableFactor * of_weight) return;
  add_warning(
      warnings, "spoiled_buckets",
      fmt::format(
          "attackers have {:.3g} % of the weight but {:.3g} % of the updates, and each update can spoil its bucket, so "
          R"("bucketing" may weaken the rule; compare a run without it in /aggregation/pre)",
          100 * of_weight, 100 * of_updates));
}

}  // namespace

void add_aggregation_warnings(const Network& network, const NetworkRun& run, const protocol::Workload& workload,
                              Warnings& warnings) {
  const aggregation::AggregationConfig& section = network.config.aggregation;
  if (workload.update_size() == 0) return;
  const UsualWeights usual = usual_weights(network, run, workload);
  if (usual.updates == 0) return;
  // Users of other programs give numbers of miners in these two fields.
  if (const double hostile = section.byzantine_weight.value_or(0); hostile > 0 && hostile < usual.smallest)
    add_warning(
        warnings, "small_weight",
        fmt::format(
            R"(/aggregation/byzantine_weight is {}, less than any update weighs ({:.4g}); set "byzantine_share" instead)",
            hostile, usual.smallest));
  const auto* const krum = section.rule.options_as<aggregation::MultiKrum::Options>();
  if (krum != nullptr && krum->select && *krum->select > 1 && *krum->select <= usual.smallest)
    add_warning(
        warnings, "small_weight",
        fmt::format(
            "/aggregation/select is {}, but each update weighs at least {:.4g}, so multi_krum takes only one; to count "
            R"(updates, set "weighting" to "equal")",
            *krum->select, usual.smallest));
  const auto fills_buckets = [](const config::Choice<aggregation::PreAggregator>& step) {
    const auto* const buckets = step.options_as<aggregation::Bucketing::Options>();
    return buckets != nullptr && buckets->size > 1;
  };
  if (std::ranges::any_of(section.pre, fills_buckets)) warn_of_light_attackers(usual, warnings);
}

}  // namespace stakemine::experiment
