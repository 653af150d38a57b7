// SPDX-License-Identifier: Apache-2.0
#include "stress/checker/shard_costs.hpp"

#include "stakemine/tasks/timing_task.hpp"

#include "stress/checker/checked_run.hpp"

namespace stakemine::stress::checker {

ShardCosts::ShardCosts(const experiment::ExperimentConfig& config) {
  constexpr double kUsualFlops = 1e9;
  const auto* const timing = config.task.options_as<tasks::TimingTask::Options>();
  if (timing != nullptr && !timing->match_speed && (timing->step_time_s || timing->step_work_flop))
    mean_flop_ = static_cast<double>(timing->local_steps) *
                 timing->step_work_flop.value_or(timing->step_time_s.value_or(0) * kUsualFlops);
  const auto* const task = config.task.options_as<tasks::SyntheticTask::Options>();
  if (task == nullptr) return;
  mean_flop_ = task->shard_work_flop;
  knows_sizes_ = !(config.privacy && config.privacy->secure_aggregation);
  if (!knows_sizes_) return;
  mean_bits_ = kBitsPerByte * task->shard_size_bytes;
  update_bits_ = kBitsPerByte * std::floor(task->result_size_bytes);
}

double ShardCosts::flop(std::uint64_t /*shard*/) const {
  return mean_flop();
}

double ShardCosts::bits(const HistoryRow& range) const {
  return kBitsPerByte * std::floor(mean_bits_ / kBitsPerByte) * static_cast<double>(range.shards);
}

}  // namespace stakemine::stress::checker
