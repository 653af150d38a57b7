// SPDX-License-Identifier: Apache-2.0
#include "study/scale/model_designs.hpp"

#include "stakemine/stake/apportionment_rules.hpp"
#include "stakemine/tasks/timing_task.hpp"

#include "study/scale/dispatch_designs.hpp"
#include "study/scale/relief_search.hpp"
#include "study/scale/scaled_values.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

namespace stakemine::study {
namespace {

const tasks::TimingTask::Options* timing_of(const experiment::ExperimentConfig& config) {
  return config.task.options_as<tasks::TimingTask::Options>();
}

// The candidate's path is not that of the shards, because more of these are no larger job.
Candidate batch_in_shards(const experiment::ExperimentConfig& config, double shards,
                          const config::FieldOptions& field) {
  const tasks::TimingTask::Options& task = *timing_of(config);
  Candidate design{.path = {"task"}, .field = &field};
  design.set.push_back({{"task", "shards"}, static_cast<std::uint64_t>(shards)});
  if (const double bytes = task.shard_size_bytes.value_or(0) * static_cast<double>(task.shards.value_or(0)); bytes > 0)
    design.set.push_back({{"task", "shard_size"}, quantity_word(std::ceil(bytes / shards), config::Dimension::size)});
  return design;
}

// Other rules now and then give a whole shard to a tiny miner, for which the round must then wait.
Candidate with_dhondt(Candidate design, const experiment::ExperimentConfig& config) {
  if (!config.allocation_or_default().rule.is<stake::Dhondt>())
    design.set.push_back({{"allocation", "type"}, "dhondt"});
  return design;
}

double round_shards(const experiment::ExperimentConfig& config, double per_miner) {
  return std::ceil(round_number(step_at_most(per_miner * static_cast<double>(config.miner_count()))));
}

// Without shards, every miner computes an equal part of the batch, whatever its stake and its speed.
DesignOption first_shards(const experiment::ExperimentConfig& config) {
  static const config::FieldOptions kDesign{
      .relief =
          config::becomes("", kMismatchLimit,
                          "The coordinator then hands out the data, and the batch must have so many micro-batches.")};
  const Candidate by_stake = with_dhondt(batch_in_shards(config, round_shards(config, 20), kDesign), config);
  Candidate by_speed = by_stake;
  by_speed.set.push_back({{"allocation", "weighting"}, "nominal_speed"});
  return {.variants = {Candidates{by_stake}, Candidates{by_speed}}};
}

// A miner without a shard needs no model and sends no result.
DesignOption fewer_shards(const experiment::ExperimentConfig& config) {
  static const config::FieldOptions kDesign{
      .relief = config::becomes("", "large messages", "The smallest miners then get no work.")};
  DesignOption option;
  for (const double per_miner : {4.0, 1.0, 0.25, 0.05})
    if (const double shards = round_shards(config, per_miner); shards < static_cast<double>(*timing_of(config)->shards))
      option.variants.push_back({with_dhondt(batch_in_shards(config, shards, kDesign), config)});
  return option;
}

}  // namespace

bool has_sharded_batch(const experiment::ExperimentConfig& config) {
  return timing_of(config) != nullptr && timing_of(config)->shards;
}

Candidates finer_batch(const experiment::ExperimentConfig& config, std::uint64_t parts) {
  constexpr double kMostShards = 1e9;
  static const config::FieldOptions kDesign{.relief = config::becomes("", kRoundingLimit)};
  const double shards = static_cast<double>(*timing_of(config)->shards) * static_cast<double>(parts);
  return shards > kMostShards ? Candidates{} : Candidates{batch_in_shards(config, shards, kDesign)};
}

Candidates accumulation(const experiment::ExperimentConfig& config) {
  static const config::FieldOptions kDesign{
      .relief = config::becomes("true", "large messages",
                                "Results must add up, and a miner that crashes loses all its work of the round.")};
  if (config.protocol.accumulate) return {};
  return {Candidate{.path = {"protocol", "accumulate"}, .field = &kDesign}};
}

Candidates without_accumulation() {
  static const config::FieldOptions kDesign{
      .relief = config::becomes("false", "the wait for sums", "Each chunk then uploads a result of its own.")};
  return {Candidate{.path = {"protocol", "accumulate"}, .field = &kDesign}};
}

Candidates with_sums_if_faster(const Candidates& change, const experiment::ExperimentConfig& config,
                               ChangeJudge& judge) {
  if (change.empty() || !has_sharded_batch(config)) return change;
  const Candidates with_sums = joined_changes(std::array{change, accumulation(config)});
  return judge.gain(with_sums) > judge.gain(change) ? with_sums : change;
}

std::vector<DesignOption> model_designs(const experiment::ExperimentConfig& config, const Candidates& reliefs,
                                        ChangeJudge& judge) {
  const tasks::TimingTask::Options* const timing = timing_of(config);
  if (timing != nullptr && !timing->shards) {
    if (timing->scaling != tasks::Scaling::strong || !(judge.is_stalled() || ends_unevenly(judge.base()))) return {};
    return {first_shards(config)};
  }
  std::vector<DesignOption> designs;
  if (timing != nullptr) designs.push_back(fewer_shards(config));
  const bool has_further_results = config.protocol.dispatch || config.protocol.reassign > 0 || checks_by_copies(config);
  if (has_further_results && !config.protocol.accumulate) designs.push_back({.variants = {accumulation(config)}});
  std::erase_if(designs, [](const DesignOption& one) { return one.variants.empty(); });
  for (DesignOption& design : designs)
    design.relieves = strongest_of({name_of(Limit::hub), name_of(Limit::links)}, reliefs, judge);
  if (config.protocol.accumulate) designs.push_back({.variants = {without_accumulation()}});
  return designs;
}

}  // namespace stakemine::study
