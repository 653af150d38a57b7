// SPDX-License-Identifier: Apache-2.0
// Lists the settings that divide the job in another way: by other weights, by another rule, or into other shards.
#include "study/scale/changes/split_settings.hpp"

#include "stakemine/learning/federated_averaging.hpp"
#include "stakemine/stake/apportionment_rules.hpp"
#include "stakemine/stake/weighting.hpp"
#include "stakemine/study/limits.hpp"
#include "stakemine/tasks/task.hpp"
#include "stakemine/tasks/timing_task.hpp"

#include "study/scale/changes/scaled_values.hpp"
#include "study/scale/changes/setting_values.hpp"
#include "tasks/draw_lengths.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

using experiment::ExperimentConfig;

bool caps_stake(const stake::AllocationConfig& allocation) {
  const auto* const collateral = allocation.weighting.options_as<stake::CollateralWeighting::Options>();
  return allocation.weighting.is<stake::CappedWeighting>() || allocation.weighting.name() == "capped_share" ||
         (collateral != nullptr && collateral->maximum_share < 1);
}

Change other_weighting(const stake::AllocationConfig& allocation, const config::FieldOptions& field,
                       std::string_view name) {
  Change change = set_field<std::string_view>(field, "/allocation/weighting", allocation.weighting.name(), name);
  if (!change.empty() && caps_stake(allocation)) change.front().caution = "Your cap on stake no longer applies.";
  if (allocation.speed == stake::SpeedSource::none) return change;
  return change + set_fields(field, {{"/allocation/speed", "none"}});
}

Change equal_work(const stake::AllocationConfig& allocation) {
  static const config::FieldOptions kDesign{
      .relief = config::becomes("", name_of(Limit::stake), "Equal work rewards miners that split their stake.")};
  return other_weighting(allocation, kDesign, "equal");
}

Change work_by_speed(const stake::AllocationConfig& allocation) {
  static const config::FieldOptions kDesign{
      .relief = config::becomes("", name_of(Limit::speed), "The coordinator must know the miners' speeds.")};
  return other_weighting(allocation, kDesign, "nominal_speed");
}

// Equal machines need equal work. A policy has the last word on the weights, so it may be the cause.
Change without_mismatch(const ExperimentConfig& config) {
  static const config::FieldOptions kNoPolicy{.relief = config::becomes("", kMismatchLimit)};
  const stake::AllocationConfig allocation = config.allocation_or_default();
  const std::vector<Limit> limits = limits_of(config);
  const bool ignores_speeds = allocation.weighting.make()->speed_source() == stake::SpeedSource::none;
  Change change;
  if (ignores_speeds && std::ranges::count(limits, Limit::speed) > 0) {
    change = work_by_speed(allocation);
  } else if (ignores_speeds && allocation.has_policy() && std::ranges::count(limits, Limit::stake) > 0) {
    change = equal_work(allocation);
  }
  return allocation.has_policy() ? change + set_fields(kNoPolicy, {{"/allocation/policy", "none"}}) : change;
}

// D'Hondt's rule minimises the largest number of shards per weight, so it gives the shortest round.
Change dhondt_rule(const ExperimentConfig& config) {
  static const config::FieldOptions kDesign{
      .relief = config::becomes("", kRoundingLimit, "A miner whose share is far below one shard never works.")};
  return set_field<std::string_view>(kDesign, "/allocation/type", config.allocation_or_default().rule.name(), "dhondt");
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
  constexpr double kMaxShards = 1e9;
  if (shards > kMaxShards) return {};
  const tasks::TimingTask::Options& task = *timing_of(config);
  std::vector<config::Override> set{{{"task", "shards"}, static_cast<std::uint64_t>(shards)}};
  if (const double bytes = task.shard_size_bytes.value_or(0) * static_cast<double>(task.shards.value_or(0)); bytes > 0)
    set.push_back({{"task", "shard_size"}, quantity_word(std::ceil(bytes / shards), config::Dimension::size)});
  return same_job(field, std::move(set));
}

// Only "timing", and "synthetic" with equal shards, say what a part of a shard would cost.
Change finer_shards(const ExperimentConfig& config, std::uint64_t parts) {
  constexpr double kMaxShards = 1e12, kManyBytes = 100;
  static const config::FieldOptions kDesign{
      .relief = config::becomes("", kRoundingLimit, "The job must allow smaller shards.")};
  const auto* const task = config.task.options_as<tasks::SyntheticTask::Options>();
  if (config.allocation_or_default().rule.is<stake::QuotaMethod>())
    return {};  // That rule is too slow for many shards.
  if (timing_of(config) != nullptr && timing_of(config)->shards)
    return batch_in_shards(config, static_cast<double>(*timing_of(config)->shards * parts), kDesign);
  if (task == nullptr) return {};
  const tasks::LengthRules rules = tasks::length_rules_of(*task);
  if (!rules.work.is_constant() || !rules.size_bytes.is_constant()) return {};
  const std::uint64_t shards = tasks::shards_of(*task, config.miner_count());
  const double work = rules.work.constant() / static_cast<double>(parts),
               bytes = rules.size_bytes.constant() / static_cast<double>(parts);
  if (static_cast<double>(shards) * static_cast<double>(parts) > kMaxShards) return {};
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

// Without shards, every miner computes an equal part of the batch, whatever its stake and its speed. With few shards,
// some miners need no model and send no result. Other rules than D'Hondt's now and then give a whole shard to a tiny
// miner, for which the round must then wait.
SettingValues shards_of_batch(const ExperimentConfig& config) {
  static const config::FieldOptions kFirst{
      .relief =
          config::becomes("", kMismatchLimit,
                          "The coordinator then hands out the data, and the batch must have so many micro-batches.")};
  static const config::FieldOptions kFewer{
      .relief = config::becomes("", "large messages", "The smallest miners then get no work.")};
  constexpr std::array kShardsPerMiner{std::pair{kManyShards, 20.0}, std::pair{"4 per miner", 4.0},
                                       std::pair{"1 per miner", 1.0}, std::pair{"0.25 per miner", 0.25},
                                       std::pair{"0.05 per miner", 0.05}};
  const std::optional<std::uint64_t> written = timing_of(config)->shards;
  SettingValues values;
  for (const auto& [name, per_miner] : kShardsPerMiner) {
    const double shards = round_shards(config, per_miner);
    if (written && shards >= static_cast<double>(*written)) continue;
    SettingValue& value = values.emplace_back(
        SettingValue{.name = name,
                     .change = batch_in_shards(config, shards, written ? kFewer : kFirst),
                     .role = has_single_chunks(config) ? DesignRole::trade_off : DesignRole::setting,
                     .counted_changes = 1 + static_cast<double>(values.size()) / 4,
                     .companions = {{{Setting::rounding, "D'Hondt"}}}});
    if (written) value.relieves = {name_of(Limit::hub), name_of(Limit::links)};
    if (!written && values.size() == 1)
      value.companions.push_back({{Setting::rounding, "D'Hondt"}, {Setting::weighting, "speed"}});
  }
  return values;
}

// Returns the pointer of `match_speed` if it is off, and all miners make several local steps. Otherwise it is empty.
std::string_view pointer_of_unmatched_steps(const ExperimentConfig& config) {
  if (const tasks::TimingTask::Options* const timing = timing_of(config))
    return timing->local_steps > 1 && !timing->match_speed ? "/task/match_speed" : "";
  const auto* const task = config.task.options_as<tasks::LearningTask::Options>();
  if (task == nullptr) return "";
  const auto* const averaging = task->training.options_as<learning::FederatedAveraging::Options>();
  const bool is_unmatched = averaging != nullptr && averaging->local_steps > 1U && !averaging->match_speed;
  return is_unmatched ? "/task/training/match_speed" : "";
}

// Whether the work is divided in advance, and a round waits clearly longer for computing than it would if all miners
// ended together.
bool is_unevenly_divided(const ExperimentConfig& config, const Probe& base) {
  if (config.task.make()->miners_hold_data() || config.protocol.is_asynchronous() || config.protocol.dispatch)
    return false;
  const double even_s = base.parallel_efficiency.value_or(0) * base.round_s.value_or(0);
  return base.wait_s("wait_compute_s") > kLeastGain * even_s;
}

}  // namespace

ImbalanceLimits imbalance_limits(const ExperimentConfig& config, const Probe& base) {
  constexpr std::uint64_t kMuchFiner = 100;
  if (!is_unevenly_divided(config, base)) return {};
  return {.mismatch = without_mismatch(config), .rounding = dhondt_rule(config) + finer_shards(config, kMuchFiner)};
}

Change equal_shards(const ExperimentConfig& config) {
  static const config::FieldOptions kEqual{.relief = config::becomes("", kUnequalShardsLimit)};
  const auto* const task = config.task.options_as<tasks::SyntheticTask::Options>();
  if (task == nullptr || tasks::length_rules_of(*task).work.is_constant()) return {};
  const tasks::LengthRules rules = tasks::length_rules_of(*task);
  const std::uint64_t shards = tasks::shards_of(*task, config.miner_count());
  const double mean = tasks::draw_lengths(rules, shards, config.seed).work_flop.mean() / rules.flop_per_work;
  std::vector<config::Override> set{{{"task", task->shard_time_s ? "shard_time" : "shard_work"}, with_digits(mean, 4)}};
  if (!task->shards_per_miner) set.push_back({{"task", "shards"}, shards});  // A list may have given their number.
  return same_job(kEqual, std::move(set));
}

SettingValues shard_values(const Draft& draft) {
  const ExperimentConfig& config = draft.written();
  const auto* const timing = timing_of(config);
  SettingValues values;
  if (timing != nullptr && (timing->shards || timing->scaling == tasks::Scaling::strong))
    values = shards_of_batch(config);
  if (!is_unevenly_divided(config, draft.size().run)) return values;
  double counted_changes = 1;
  for (const std::uint64_t parts : {10U, 100U, 1000U}) {
    // A queue would send a message for each of the finer shards.
    values.push_back({.name = fmt::format("{} times finer", parts),
                      .change = finer_shards(config, parts),
                      .role = DesignRole::trade_off,
                      .counted_changes = counted_changes,
                      .companions = {{{Setting::queue, "none"}}},
                      .group = "finer shards"});
    counted_changes += 0.5;
  }
  return values;
}

SettingValues weighting_values(const Draft& draft) {
  static const config::FieldOptions kByStake{.relief = config::becomes("", kMismatchLimit)};
  const stake::AllocationConfig allocation = draft.written().allocation_or_default();
  if (!draft.has_shards() || !allocation.weighting.info().is_built_in) return {};
  const std::vector<NamedValues> roundings{{}, {{Setting::rounding, "D'Hondt"}}};
  // If the miners are equally fast, the last two are equal, and the earlier one wins.
  SettingValues values{{.name = "stake", .change = other_weighting(allocation, kByStake, "stake"), .is_default = true},
                       {.name = "equal", .change = equal_work(allocation), .companions = roundings},
                       {.name = "speed", .change = work_by_speed(allocation), .companions = roundings}};
  if (allocation.has_policy())
    values.push_back({.name = "no policy",
                      .change = without_mismatch(draft.written()),
                      .role = DesignRole::trade_off,
                      .group = "policy"});
  return values;
}

SettingValues rounding_values(const Draft& draft) {
  static const config::FieldOptions kSystematic{.relief = config::becomes("", kRoundingLimit)};
  const stake::AllocationConfig allocation = draft.written().allocation_or_default();
  if (!draft.has_shards() || !allocation.rule.info().is_built_in) return {};
  // A few rounds may hide the rare, long round of the random rule, so the other one wins a tie.
  return {{"D'Hondt", dhondt_rule(draft.written())},
          {.name = "systematic",
           .change = set_field<std::string_view>(kSystematic, "/allocation/type", allocation.rule.name(), "systematic"),
           .is_default = true}};
}

// Fewer steps on slower miners change what a model learns, so this is a trade-off.
SettingValues matched_step_values(const Draft& draft) {
  static const config::FieldOptions kMatched{
      .relief = config::becomes("", "slow miners", "Slower miners make fewer steps, so their data count less.")};
  const std::string_view pointer = pointer_of_unmatched_steps(draft.written());
  if (pointer.empty() || draft.has_shards()) return {};
  return {{.name = "on", .change = set_fields(kMatched, {{pointer, true}}), .role = DesignRole::trade_off}};
}

}  // namespace stakemine::study
