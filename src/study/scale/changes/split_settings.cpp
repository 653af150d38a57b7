// SPDX-License-Identifier: Apache-2.0
// Lists the settings that divide the job in another way: by other weights, by another rule, or into other shards.
#include "study/scale/changes/split_settings.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/stake/weighting.hpp"
#include "stakemine/study/limits.hpp"
#include "stakemine/tasks/task.hpp"

#include "learning/training/federated_averaging.hpp"
#include "stake/allocation/apportionment_rules.hpp"
#include "study/scale/changes/scaled_values.hpp"
#include "study/scale/changes/setting_values.hpp"
#include "tasks/draw_lengths.hpp"
#include "tasks/timing_task.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

using experiment::ExperimentConfig;

bool caps_stake(const stake::AllocationConfig& allocation) {
  const auto* const collateral = allocation.weighting.options_as<stake::CollateralWeighting::Options>();
  const bool caps_collateral = collateral != nullptr && collateral->maximum_share < 1;
  return allocation.weighting.is<stake::CappedWeighting>() || allocation.weighting.name() == "capped_share" ||
         caps_collateral;
}

// Returns the change to another weighting. It also turns off /allocation/speed, which multiplies the weights by speeds.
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

// Returns the change that lets the shares of the work follow the speeds.
Change without_mismatch(const ExperimentConfig& config) {
  static const config::FieldOptions kNoPolicy{.relief = config::becomes("", kMismatchLimit)};
  const stake::AllocationConfig allocation = config.allocation_or_default();
  const std::vector<Limit> limits = limits_of(config);
  const bool ignores_speeds = allocation.weighting.make()->speed_source() == stake::SpeedSource::none;
  const bool has_unequal_speeds = std::ranges::count(limits, Limit::speed) > 0;
  const bool has_unequal_stakes = std::ranges::count(limits, Limit::stake) > 0;
  Change change;
  if (ignores_speeds && has_unequal_speeds) {
    change = work_by_speed(allocation);
  } else if (ignores_speeds && allocation.has_policy() && has_unequal_stakes) {
    change = equal_work(allocation);  // The speeds are equal here, so equal shares follow them.
  }
  // Also remove a policy, which is a user's own scheduler. It overrides the weights, so it may cause the mismatch.
  if (allocation.has_policy()) change = change + set_fields(kNoPolicy, {{"/allocation/policy", "none"}});
  return change;
}

// Returns the change to D'Hondt's rule. It minimises the largest number of shards per weight, so it gives the shortest
// round.
Change dhondt_rule(const ExperimentConfig& config) {
  static const config::FieldOptions kDesign{
      .relief = config::becomes("", kRoundingLimit, "A miner whose share is far below one shard never works.")};
  return set_field<std::string_view>(kDesign, "/allocation/type", config.allocation_or_default().rule.name(), "dhondt");
}

const tasks::TimingTask::Options* timing_of(const ExperimentConfig& config) {
  return config.task.options_as<tasks::TimingTask::Options>();
}

// Returns one change that divides the same job into other shards, by these values of the task. Its path is "task" and
// not that of the shards, because the job does not grow.
Change same_job_with(const config::FieldOptions& field, std::vector<config::Override> set) {
  FieldChange design{.path = {"task"}, .field = &field};
  design.set = std::move(set);
  return {std::move(design)};
}

// Returns the change that divides the batch of the task "timing" into so many shards, with the same bytes in all.
Change batch_in_shards(const ExperimentConfig& config, double shards, const config::FieldOptions& field) {
  constexpr double kMaxShards = 1e9;
  if (shards > kMaxShards) return {};
  const tasks::TimingTask::Options* const task = timing_of(config);
  STAKEMINE_ASSERT(task != nullptr, "only the timing task has a batch to divide");
  std::vector<config::Override> set{{{"task", "shards"}, static_cast<std::uint64_t>(shards)}};
  const double total_bytes = task->shard_size_bytes.value_or(0) * static_cast<double>(task->shards.value_or(0));
  if (total_bytes > 0) {
    const double shard_bytes = std::ceil(total_bytes / shards);
    set.push_back({{"task", "shard_size"}, quantity_word(shard_bytes, config::Dimension::size)});
  }
  return same_job_with(field, std::move(set));
}

// Returns the change that splits each shard of the task "synthetic" into parts; empty unless its shards are equal.
Change finer_synthetic_shards(const tasks::SyntheticTask::Options& task, std::uint64_t miners, std::uint64_t parts,
                              const config::FieldOptions& field) {
  constexpr double kMaxShards = 1e12;
  constexpr double kMinBytesToRound = 100;
  const tasks::LengthRules rules = tasks::length_rules_of(task);
  if (!rules.work.is_constant() || !rules.size_bytes.is_constant()) return {};
  const std::uint64_t shards = tasks::shards_of(task, miners);
  if (static_cast<double>(shards) * static_cast<double>(parts) > kMaxShards) return {};

  // Divide the work and the bytes of a shard.
  const double work = rules.work.constant() / static_cast<double>(parts);  // in seconds if the task has a shard time
  const double bytes = rules.size_bytes.constant() / static_cast<double>(parts);
  // A shard has whole bytes. Give up if rounding to them would notably change the size of a part.
  if (bytes < kMinBytesToRound && bytes != std::floor(bytes)) return {};

  // Write the new values with the keys that the config uses.
  std::vector<config::Override> set;
  if (task.shard_time_s) {
    set.push_back({{"task", "shard_time"}, quantity_word(work, config::Dimension::duration)});
  } else {
    set.push_back({{"task", "shard_work"}, quantity_word(work, config::Dimension::work)});
  }
  if (task.shards) {
    set.push_back({{"task", "shards"}, parts * shards});
  } else {
    set.push_back({{"task", "shards_per_miner"}, parts * (shards / miners)});
  }
  if (bytes > 0) set.push_back({{"task", "shard_size"}, quantity_word(bytes, config::Dimension::size)});
  return same_job_with(field, std::move(set));
}

// Returns the change that splits each shard into parts. It is empty for tasks other than "timing" and "synthetic",
// because only these say how long a part of a shard would take.
Change finer_shards(const ExperimentConfig& config, std::uint64_t parts) {
  static const config::FieldOptions kDesign{
      .relief = config::becomes("", kRoundingLimit, "The job must allow smaller shards.")};
  const bool is_too_slow_for_many_shards = config.allocation_or_default().rule.is<stake::QuotaMethod>();
  if (is_too_slow_for_many_shards) return {};
  const tasks::TimingTask::Options* const timing = timing_of(config);
  if (timing != nullptr && timing->shards)
    return batch_in_shards(config, static_cast<double>(*timing->shards * parts), kDesign);
  const auto* const synthetic = config.task.options_as<tasks::SyntheticTask::Options>();
  if (synthetic == nullptr) return {};
  return finer_synthetic_shards(*synthetic, config.miner_count(), parts, kDesign);
}

// Returns a round number of shards near so many for each miner.
double round_shards(const ExperimentConfig& config, double per_miner) {
  const double exact = per_miner * static_cast<double>(config.miner_count());
  return std::ceil(round_number(step_at_most(exact)));
}

// Lists numbers of shards for the batch of the task "timing"; only smaller ones if it already has shards. Without
// shards, every miner computes an equal part of the batch, whatever its stake and its speed. With few shards, some
// miners need no model and send no result.
SettingValues shards_of_batch(const ExperimentConfig& config) {
  static const config::FieldOptions kNewShards{
      .relief =
          config::becomes("", kMismatchLimit,
                          "The coordinator then hands out the data, and the batch must have so many micro-batches.")};
  static const config::FieldOptions kFewerShards{
      .relief = config::becomes("", "large messages", "The smallest miners then get no work.")};
  constexpr std::array kShardsPerMiner{std::pair{kManyShards, 20.0}, std::pair{"4 per miner", 4.0},
                                       std::pair{"1 per miner", 1.0}, std::pair{"0.25 per miner", 0.25},
                                       std::pair{"0.05 per miner", 0.05}};
  const std::optional<std::uint64_t> written = timing_of(config)->shards;
  SettingValues values;
  for (const auto& [name, per_miner] : kShardsPerMiner) {
    const double shards = round_shards(config, per_miner);
    if (written && shards >= static_cast<double>(*written)) continue;
    // Try each number with D'Hondt's rule. Other rules now and then give a whole shard to a tiny miner, for which the
    // round must then wait.
    SettingValue value{.name = name,
                       .change = batch_in_shards(config, shards, written ? kFewerShards : kNewShards),
                       .role = has_single_chunks(config) ? DesignRole::trade_off : DesignRole::setting,
                       .counted_changes = 1 + static_cast<double>(values.size()) / 4,
                       .companions = {{{Setting::rounding, "D'Hondt"}}}};
    if (written) value.relieves = {name_of(Limit::hub), name_of(Limit::links)};
    // If the batch has no shards yet, also try the first and largest number with shares that follow the speeds.
    if (!written && values.empty())
      value.companions.push_back({{Setting::rounding, "D'Hondt"}, {Setting::weighting, "speed"}});
    values.push_back(std::move(value));
  }
  return values;
}

// Returns the pointer of `match_speed` if it is off, and all miners make several local steps. Otherwise it is empty.
std::string_view pointer_of_unmatched_steps(const ExperimentConfig& config) {
  const tasks::TimingTask::Options* const timing = timing_of(config);
  if (timing != nullptr) {
    const bool is_unmatched = timing->local_steps > 1 && !timing->match_speed;
    return is_unmatched ? "/task/match_speed" : "";
  }
  const auto* const task = config.task.options_as<tasks::LearningTask::Options>();
  if (task == nullptr) return "";
  const auto* const averaging = task->training.options_as<learning::FederatedAveraging::Options>();
  const bool is_unmatched = averaging != nullptr && averaging->local_steps > 1U && !averaging->match_speed;
  return is_unmatched ? "/task/training/match_speed" : "";
}

// Whether the work is divided in advance, and a round waits clearly longer for computing than it would if all miners
// ended together.
bool is_unevenly_divided(const ExperimentConfig& config, const Probe& base) {
  if (config.task.make()->miners_hold_data()) return false;
  const bool is_divided_in_advance = !config.protocol.is_asynchronous() && !config.protocol.dispatch;
  if (!is_divided_in_advance) return false;
  // Estimate the time of computing under an even load, as the efficient share of a round.
  const double even_s = base.parallel_efficiency.value_or(0) * base.round_s.value_or(0);
  return base.wait_s("wait_compute_s") > kLeastGain * even_s;
}

// Whether a queue has so few shards that the last ones, or those that start again, decide the time of a round.
bool has_few_shards_in_queue(const ExperimentConfig& config, const Probe& base) {
  constexpr double kEnoughForCore = 10;
  const bool has_queue = config.protocol.dispatch && !config.protocol.is_asynchronous();
  return has_queue && base.shards < kEnoughForCore * cores_of(config);
}

// Each shard of a queue has messages of its own, so only a small job gets the finer division.
std::vector<unsigned> parts_in_queue(const Probe& base) {
  constexpr double kMaxShardsOfSmallJob = 100;
  if (base.shards > kMaxShardsOfSmallJob) return {10};
  return {10, 50};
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
  if (task == nullptr) return {};
  const tasks::LengthRules rules = tasks::length_rules_of(*task);
  if (rules.work.is_constant()) return {};

  // Draw the lengths, and write their mean with the key that the config uses.
  const std::uint64_t shards = tasks::shards_of(*task, config.miner_count());
  const double mean_flop = tasks::draw_lengths(rules, shards, config.seed).work_flop.mean();
  const double mean_length = mean_flop / rules.flop_per_work;  // in the unit of that key
  const char* const key = task->shard_time_s ? "shard_time" : "shard_work";
  std::vector<config::Override> set{{{"task", key}, with_digits(mean_length, /*digits=*/4)}};
  // State the number of shards too. It may have followed from a list of lengths, which the mean replaces.
  if (!task->shards_per_miner) set.push_back({{"task", "shards"}, shards});
  return same_job_with(kEqual, std::move(set));
}

SettingValues shard_values(const Draft& draft) {
  const ExperimentConfig& config = draft.written();
  const auto* const timing = timing_of(config);
  SettingValues values;
  const bool has_batch_to_divide = timing != nullptr && (timing->shards || timing->scaling == tasks::Scaling::strong);
  if (has_batch_to_divide) values = shards_of_batch(config);
  const bool keeps_queue = has_few_shards_in_queue(config, draft.size().run);
  if (!keeps_queue && !is_unevenly_divided(config, draft.size().run)) return values;

  // Add finer shards, which balance the work better.
  double counted_changes = 1;
  // Try them without a new queue, which would send a message for each. A written one stays.
  const NamedValues companions = keeps_queue ? NamedValues{} : NamedValues{{Setting::queue, "none"}};
  for (const std::uint64_t parts : keeps_queue ? parts_in_queue(draft.size().run) : std::vector{10U, 100U, 1000U}) {
    values.push_back({.name = fmt::format("{} times finer", parts),
                      .change = finer_shards(config, parts),
                      .role = DesignRole::trade_off,
                      .counted_changes = counted_changes,
                      .companions = {companions},
                      .group = "finer shards"});
    counted_changes += 0.5;
  }
  return values;
}

SettingValues weighting_values(const Draft& draft) {
  static const config::FieldOptions kByStake{.relief = config::becomes("", kMismatchLimit)};
  const stake::AllocationConfig allocation = draft.written().allocation_or_default();
  if (!draft.has_shards() || !allocation.weighting.info().is_built_in) return {};
  // Try a new weighting alone, and with D'Hondt's rule.
  const std::vector<NamedValues> roundings{{}, {{Setting::rounding, "D'Hondt"}}};
  // List "equal" before "speed". If the miners are equally fast, these two tie, and the earlier one wins.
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
  // List D'Hondt's rule first, so that it wins a tie. A short run may miss the rare long round of the random rule.
  return {{.name = "D'Hondt", .change = dhondt_rule(draft.written())},
          {.name = "systematic",
           .change = set_field<std::string_view>(kSystematic, "/allocation/type", allocation.rule.name(), "systematic"),
           .is_default = true}};
}

// Offers local steps that match the speeds. It is a trade-off, because fewer steps on slow miners change the model.
SettingValues matched_step_values(const Draft& draft) {
  static const config::FieldOptions kMatched{
      .relief = config::becomes("", "slow miners", "Slower miners make fewer steps, so their data count less.")};
  const std::string_view pointer = pointer_of_unmatched_steps(draft.written());
  if (pointer.empty() || draft.has_shards()) return {};
  return {{.name = "on", .change = set_fields(kMatched, {{pointer, true}}), .role = DesignRole::trade_off}};
}

}  // namespace stakemine::study
