// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/median_time.hpp"

#include "stakemine/statistics/statistics.hpp"

#include "tasks/draw_lengths.hpp"
#include "tasks/timing_task.hpp"

#include <algorithm>
#include <vector>

namespace stakemine::experiment {
namespace {

bool all_have_speed(const protocol::Population& miners, double speed_flops) {
  return std::ranges::all_of(miners.speed_flops, [&](double of_miner) { return of_miner == speed_flops; });
}

double median_time_on_a_core_s(const protocol::Population& miners, double work_flop) {
  std::vector<double> times_s(miners.size());
  for (MinerIndex miner = 0; miner < miners.size(); ++miner) {
    const double background = miners.groups[miners.group[miner]].host.background;
    times_s[miner] = work_flop / (miners.speed_flops[miner] * (1 - background));
  }
  return statistics::median(times_s);
}

}  // namespace

std::optional<double> time_on_median_miner_s(const Network& network) {
  const protocol::Population& miners = network.population;
  if (const auto* const task = network.config.task.options_as<tasks::TimingTask::Options>()) {
    if (!task->step_time_s || all_have_speed(miners, task->reference_speed_flops)) return std::nullopt;
    return median_time_on_a_core_s(miners, task->step_flop_of_each(task->shards ? 1 : miners.size()));
  }
  const auto* const task = network.config.task.options_as<tasks::SyntheticTask::Options>();
  if (task == nullptr || !task->shard_time_s || all_have_speed(miners, task->reference_speed_flops))
    return std::nullopt;
  tasks::LengthRules rules = tasks::length_rules_of(*task);
  rules.size_bytes = 0;  // The sizes need not be drawn.
  const auto lengths = tasks::draw_lengths(rules, tasks::shards_of(*task, miners.size()), network.config.seed);
  return median_time_on_a_core_s(miners, lengths.work_flop.mean());
}

}  // namespace stakemine::experiment
