// SPDX-License-Identifier: Apache-2.0
// Lists the moves that divide the job in another way: by other weights, by another rule, or into other shards.
#include "study/scale/changes/split_settings.hpp"

#include "stakemine/stake/apportionment_rules.hpp"
#include "stakemine/study/limits.hpp"
#include "stakemine/tasks/task.hpp"
#include "stakemine/tasks/timing_task.hpp"

#include "study/scale/changes/scaled_values.hpp"
#include "tasks/draw_lengths.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

using experiment::ExperimentConfig;

Change work_by_speed(const ExperimentConfig& config) {
  static const config::FieldOptions kDesign{
      .relief = config::becomes("", name_of(Limit::speed), "The coordinator must know the miners' speeds.")};
  static const config::FieldOptions kNoPolicy{.relief = config::becomes("", kMismatchLimit)};
  const stake::AllocationConfig allocation = config.allocation_or_default();
  if (config.task.make()->miners_hold_data()) return {};
  const std::vector<Limit> limits = limits_of(config);
  const bool ignores_speeds = allocation.weighting.make()->speed_source() == stake::SpeedSource::none;
  Change design;
  if (ignores_speeds && std::ranges::count(limits, Limit::speed) > 0) {
    design = settings(kDesign, {{"/allocation/weighting", "nominal_speed"}});
    if (allocation.speed != stake::SpeedSource::none)
      design = design + settings(kDesign, {{"/allocation/speed", "none"}});
  } else if (ignores_speeds && allocation.has_policy() && std::ranges::count(limits, Limit::stake) > 0) {
    design = of_limit(reliefs_of(config), name_of(Limit::stake));  // Equal machines need equal work.
  }
  // A policy has the last word on the weights, so it may be the cause.
  return allocation.has_policy() ? design + settings(kNoPolicy, {{"/allocation/policy", "none"}}) : design;
}

// D'Hondt's rule minimises the largest number of shards per weight, so it gives the shortest round.
Change dhondt_rule(const ExperimentConfig& config) {
  static const config::FieldOptions kDesign{
      .relief = config::becomes("", kRoundingLimit, "A miner whose share is far below one shard never works.")};
  if (config.allocation_or_default().rule.is<stake::Dhondt>()) return {};
  return settings(kDesign, {{"/allocation/type", "dhondt"}});
}

const tasks::TimingTask::Options* timing_of(const ExperimentConfig& config) {
  return config.task.options_as<tasks::TimingTask::Options>();
}

// These values belong together. The change's path is not that of the shards, because they are no larger job.
Change same_job(const config::FieldOptions& field, std::vector<config::Override> set) {
  FieldChange design{.path = {"task"}, .field = &field};
  design.set = std::move(set);
  return {std::move(design)};
}

Change batch_in_shards(const ExperimentConfig& config, double shards, const config::FieldOptions& field) {
  constexpr double kMostShards = 1e9;
  if (shards > kMostShards) return {};
  const tasks::TimingTask::Options& task = *timing_of(config);
  std::vector<config::Override> set{{{"task", "shards"}, static_cast<std::uint64_t>(shards)}};
  if (const double bytes = task.shard_size_bytes.value_or(0) * static_cast<double>(task.shards.value_or(0)); bytes > 0)
    set.push_back({{"task", "shard_size"}, quantity_word(std::ceil(bytes / shards), config::Dimension::size)});
  return same_job(field, std::move(set));
}

// Only "timing", and "synthetic" with equal shards, say what a part of a shard would cost.
Change finer_shards(const ExperimentConfig& config, std::uint64_t parts) {
  constexpr double kMostShards = 1e12, kManyBytes = 100;
  static const config::FieldOptions kDesign{
      .relief = config::becomes("", kRoundingLimit, "The job must allow smaller shards.")};
  const auto* const task = config.task.options_as<tasks::SyntheticTask::Options>();
  if (config.allocation_or_default().rule.is<stake::QuotaMethod>())
    return {};  // That rule is too slow for many shards.
  if (has_sharded_batch(config))
    return batch_in_shards(config, static_cast<double>(*timing_of(config)->shards * parts), kDesign);
  if (task == nullptr) return {};
  const tasks::LengthRules rules = tasks::length_rules_of(*task);
  if (!rules.work.is_constant() || !rules.size_bytes.is_constant()) return {};
  const std::uint64_t shards = tasks::shards_of(*task, config.miner_count());
  const double work = rules.work.constant() / static_cast<double>(parts),
               bytes = rules.size_bytes.constant() / static_cast<double>(parts);
  if (static_cast<double>(shards) * static_cast<double>(parts) > kMostShards) return {};
  if (bytes < kManyBytes && bytes != std::floor(bytes)) return {};  // A shard has whole bytes.
  using config::Dimension;
  std::vector<config::Override> set{{{"task", task->shard_time_s ? "shard_time" : "shard_work"},
                                     quantity_word(work, task->shard_time_s ? Dimension::duration : Dimension::work)},
                                    {{"task", task->shards ? "shards" : "shards_per_miner"},
                                     parts * (task->shards ? shards : shards / config.miner_count())}};
  if (bytes > 0) set.push_back({{"task", "shard_size"}, quantity_word(bytes, Dimension::size)});
  return same_job(kDesign, std::move(set));
}

double round_shards(const ExperimentConfig& config, double per_miner) {
  return std::ceil(round_number(step_at_most(per_miner * static_cast<double>(config.miner_count()))));
}

// Without shards, every miner computes an equal part of the batch, whatever its stake and its speed. Other rules than
// D'Hondt's now and then give a whole shard to a tiny miner, for which the round must then wait.
Move first_shards(const ExperimentConfig& config) {
  static const config::FieldOptions kDesign{
      .relief =
          config::becomes("", kMismatchLimit,
                          "The coordinator then hands out the data, and the batch must have so many micro-batches.")};
  const Change by_stake = batch_in_shards(config, round_shards(config, 20), kDesign) + dhondt_rule(config);
  return {"shards", {by_stake, by_stake + settings(kDesign, {{"/allocation/weighting", "nominal_speed"}})}};
}

// A miner without a shard needs no model and sends no result.
Move fewer_shards(const ExperimentConfig& config) {
  static const config::FieldOptions kDesign{
      .relief = config::becomes("", "large messages", "The smallest miners then get no work.")};
  Move move{.name = "fewer shards",
            .variants = {},
            .slots = {MoveSlot::shards},
            .relieves = {name_of(Limit::hub), name_of(Limit::links)}};
  for (const double per_miner : {4.0, 1.0, 0.25, 0.05}) {
    const double shards = round_shards(config, per_miner);
    const bool are_fewer = shards < static_cast<double>(*timing_of(config)->shards);
    move.variants.push_back(are_fewer ? batch_in_shards(config, shards, kDesign) + dhondt_rule(config) : Change{});
  }
  return move;
}

// Whether a round waits clearly longer for computing than it would if all miners ended together.
bool ends_unevenly(const Probe& base) {
  const auto* const column = std::ranges::find(kProbeWaitColumns, std::string_view{"wait_compute_s"});
  const double even_s = base.parallel_efficiency.value_or(0) * base.round_s.value_or(0);
  return base.waits_s.at(static_cast<std::size_t>(column - kProbeWaitColumns.begin())) > kLeastGain * even_s;
}

}  // namespace

bool has_sharded_batch(const ExperimentConfig& config) {
  return timing_of(config) != nullptr && timing_of(config)->shards;
}

ImbalanceLimits imbalance_limits(const ExperimentConfig& config, const Probe& base) {
  constexpr std::uint64_t kMuchFiner = 100;
  if (!ends_unevenly(base) || config.task.make()->miners_hold_data() || config.protocol.is_asynchronous() ||
      config.protocol.dispatch)
    return {};
  return {.mismatch = work_by_speed(config), .rounding = dhondt_rule(config) + finer_shards(config, kMuchFiner)};
}

void add_split_moves(const MoveContext& context, Moves& moves) {
  const ExperimentConfig& config = context.config;
  if (const auto* const timing = timing_of(config);
      timing != nullptr && !timing->shards && timing->scaling == tasks::Scaling::strong)
    moves.push_back(first_shards(config));
  if (config.task.make()->miners_hold_data()) return;
  Change by_speed = work_by_speed(config);
  if (by_speed.empty() && std::ranges::count(limits_of(config), Limit::stake) > 0)
    by_speed = of_limit(context.reliefs, name_of(Limit::stake));  // Equal machines need equal work.
  const Change dhondt = dhondt_rule(config);
  moves.push_back({"D'Hondt's rule", {dhondt}, {MoveSlot::split}});
  if (!by_speed.empty()) moves.push_back({"work by speed", {by_speed, by_speed + dhondt}, {MoveSlot::split}});
  if (has_sharded_batch(config)) moves.push_back(fewer_shards(config));
  // A queue would send a message for each of the finer shards.
  if (!imbalance_limits(config, context.base).rounding.empty())
    moves.push_back({"finer shards",
                     {finer_shards(config, 10), finer_shards(config, 100), finer_shards(config, 1000)},
                     {MoveSlot::shards, MoveSlot::queue},
                     MoveRole::trade_off});
}

}  // namespace stakemine::study
