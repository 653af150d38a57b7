// SPDX-License-Identifier: Apache-2.0
#include "study/scale/balance_designs.hpp"

#include "stakemine/stake/apportionment_rules.hpp"
#include "stakemine/study/limits.hpp"
#include "stakemine/tasks/task.hpp"

#include "protocol/dispatch/queue_properties.hpp"
#include "study/scale/model_designs.hpp"
#include "study/scale/relief_search.hpp"
#include "study/scale/scaled_values.hpp"
#include "tasks/draw_lengths.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace stakemine::study {
namespace {

using experiment::ExperimentConfig;

Candidates whole_design(const config::FieldOptions& field, std::vector<config::Override> set) {
  Candidate design{.path = set.front().path, .field = &field};
  design.set = std::move(set);
  return {std::move(design)};
}

Candidates work_by_speed(const ExperimentConfig& config) {
  static const config::FieldOptions kDesign{
      .relief = config::becomes("", name_of(Limit::speed),
                                "Work and pay then follow the machines, and the coordinator must know their speeds.")};
  static const config::FieldOptions kNoPolicy{.relief = config::becomes("", kMismatchLimit)};
  const stake::AllocationConfig allocation = config.allocation_or_default();
  if (config.task.make()->miners_hold_data()) return {};
  const std::vector<Limit> limits = limits_of(config);
  const bool ignores_speeds = allocation.weighting.make()->speed_source() == stake::SpeedSource::none;
  Candidates design;
  if (ignores_speeds && std::ranges::count(limits, Limit::speed) > 0) {
    std::vector<config::Override> set{{{"allocation", "weighting"}, "nominal_speed"}};
    if (allocation.speed != stake::SpeedSource::none) set.push_back({{"allocation", "speed"}, "none"});
    design = whole_design(kDesign, std::move(set));
  } else if (ignores_speeds && allocation.has_policy() && std::ranges::count(limits, Limit::stake) > 0) {
    design = of_limit(candidates_of(config), name_of(Limit::stake));  // Equal machines need equal work.
  }
  // A policy has the last word on the weights, so it may be the cause.
  if (allocation.has_policy()) design.push_back(whole_design(kNoPolicy, {{{"allocation", "policy"}, "none"}}).front());
  return design;
}

// D'Hondt's rule minimises the largest number of shards per weight, so it gives the shortest round.
Candidates dhondt_rule(const ExperimentConfig& config) {
  static const config::FieldOptions kDesign{
      .relief = config::becomes("", kRoundingLimit, "A miner whose share is far below one shard never works.")};
  if (config.allocation_or_default().rule.is<stake::Dhondt>()) return {};
  return whole_design(kDesign, {{{"allocation", "type"}, "dhondt"}});
}

// Only "timing", and "synthetic" with equal shards, say what a part of a shard would cost.
Candidates finer_shards(const ExperimentConfig& config, std::uint64_t parts) {
  constexpr double kMostShards = 1e12, kManyBytes = 100;
  static const config::FieldOptions kDesign{.relief = config::becomes("", kRoundingLimit)};
  const auto* const task = config.task.options_as<tasks::SyntheticTask::Options>();
  if (config.allocation_or_default().rule.is<stake::QuotaMethod>())
    return {};  // That rule is too slow for many shards.
  if (task == nullptr) return has_sharded_batch(config) ? finer_batch(config, parts) : Candidates{};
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
  return whole_design(kDesign, std::move(set));
}

Candidates guided_queue(const ExperimentConfig& config, std::string_view limit) {
  constexpr std::string_view kCaution = "Work and pay then follow the machines, and each chunk returns a result.";
  static const config::FieldOptions kForMismatch{.relief = config::becomes("", kMismatchLimit, kCaution)},
      kForRounding{.relief = config::becomes("", kRoundingLimit, kCaution)};
  const protocol::DispatchConfig rules = config.protocol.dispatch.value_or(protocol::DispatchConfig{});
  if (protocol::queue_of(config.protocol).sizes_chunks) return {};
  std::vector<config::Override> set{{{"protocol", "dispatch", "queue"}, "guided"}};
  if (rules.chunk > 1) set.push_back({{"protocol", "dispatch", "chunk"}, 1});
  if (!rules.steal) set.push_back({{"protocol", "dispatch", "steal"}, true});
  if (config.protocol.dispatch && !rules.probe) set.push_back({{"protocol", "dispatch", "probe"}, true});
  // The first guided chunks are long, and would miss a deadline that is short enough to notice a crash.
  if (config.protocol.deadline_s && !rules.heartbeat) set.push_back({{"protocol", "dispatch", "heartbeat"}, true});
  return whole_design(limit == kMismatchLimit ? kForMismatch : kForRounding, std::move(set));
}

Candidates with_backups(Candidates change, const ExperimentConfig& config) {
  static const config::FieldOptions kDesign{.relief = config::becomes("8", "the last chunks")};
  if (!config.protocol.dispatch || config.protocol.dispatch->backups == 0)
    change.push_back({.path = {"protocol", "dispatch", "backups"}, .field = &kDesign});
  return change;
}

bool may_be_rounded_better(const ExperimentConfig& config, const Probe& base) {
  return ends_unevenly(base) && !config.task.make()->miners_hold_data() && !config.protocol.is_asynchronous();
}

}  // namespace

bool ends_unevenly(const Probe& base) {
  const auto* const column = std::ranges::find(kProbeWaitColumns, std::string_view{"wait_compute_s"});
  const double even_s = base.parallel_efficiency.value_or(0) * base.round_s.value_or(0);
  return base.waits_s.at(static_cast<std::size_t>(column - kProbeWaitColumns.begin())) > kLeastGain * even_s;
}

ImbalanceLimits imbalance_limits(const ExperimentConfig& config, const Probe& base) {
  constexpr std::uint64_t kMuchFiner = 100;
  if (!may_be_rounded_better(config, base) || config.protocol.dispatch) return {};
  return {.mismatch = work_by_speed(config),
          .rounding = joined_changes(std::array{dhondt_rule(config), finer_shards(config, kMuchFiner)})};
}

std::vector<DesignOption> balance_designs(const ExperimentConfig& config, const Probe& base) {
  const Candidates rounding = imbalance_limits(config, base).rounding;
  const Candidates dhondt = rounding.empty() ? Candidates{} : dhondt_rule(config), by_speed = work_by_speed(config);
  std::vector<DesignOption> designs{{.variants = {by_speed}}, {.variants = {dhondt}, .relieves = rounding}};
  if (!by_speed.empty() && !dhondt.empty())
    designs.front().variants.push_back(joined_changes(std::array{by_speed, dhondt}));
  if (!rounding.empty())
    designs.push_back({.variants = {finer_shards(config, 10), finer_shards(config, 100), finer_shards(config, 1000)},
                       .relieves = rounding});
  for (DesignOption& design : designs)
    std::erase_if(design.variants, [](const Candidates& one) { return one.empty(); });
  std::erase_if(designs, [](const DesignOption& design) { return design.variants.empty(); });
  return designs;
}

DesignOption guided_design(const ExperimentConfig& config, ChangeJudge& judge) {
  if (!may_be_rounded_better(config, judge.base())) return {};
  const ImbalanceLimits limits = imbalance_limits(config, judge.base());
  const auto gain_of = [&](const Candidates& change) { return change.empty() ? 1 : judge.gain(change); };
  const bool is_rounding =
      config.protocol.dispatch || gain_of(limits.rounding) > std::max(kLeastGain, gain_of(limits.mismatch));
  const Candidates guided = guided_queue(config, is_rounding ? kRoundingLimit : kMismatchLimit);
  if (guided.empty()) return {};
  return {.variants = {guided, with_backups(guided, config)}, .relieves = guided};
}

Candidates guided_with_backups(const ExperimentConfig& config) {
  if (config.task.make()->miners_hold_data()) return {};
  return with_backups(guided_queue(config, kMismatchLimit), config);
}

bool checks_by_copies(const ExperimentConfig& config) {
  return config.protocol.verification && config.protocol.verification.make()->maximum_copies() > 1;
}

Candidates in_pieces(const ExperimentConfig& config) {
  static const config::FieldOptions kDesign{.relief =
                                                config::becomes("", "extra work that is too large for its miner")};
  std::vector<config::Override> set;
  if (!config.protocol.pieces) set.push_back({{"protocol", "pieces"}, true});
  if (checks_by_copies(config) && config.protocol.verification.make()->checkers() != protocol::Checkers::stake)
    set.push_back({{"protocol", "verification", "checkers"}, "stake"});
  return set.empty() ? Candidates{} : whole_design(kDesign, std::move(set));
}

}  // namespace stakemine::study
