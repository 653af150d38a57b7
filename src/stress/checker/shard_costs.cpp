// SPDX-License-Identifier: Apache-2.0
#include "stress/checker/shard_costs.hpp"

#include "stakemine/tasks/timing_task.hpp"

#include "stress/checker/checked_run.hpp"
#include "tasks/draw_lengths.hpp"

#include <set>

namespace stakemine::stress::checker {
namespace {

// A wrong history may name shards that do not exist.
std::uint64_t end_shard_of(const HistoryRow& range, const protocol::ShardAmounts& amounts) {
  return range.first_shard + std::min(range.shards, amounts.shards());
}

double sum_of_range(const HistoryRow& range, const protocol::ShardAmounts& amounts) {
  double sum = 0;
  for (std::uint64_t shard = range.first_shard; shard < end_shard_of(range, amounts); ++shard)
    sum += amounts.of(shard % amounts.shards());
  return sum;
}

}  // namespace

ShardCosts::ShardCosts(const experiment::ExperimentConfig& config) {
  constexpr double kUsualFlops = 1e9;
  const auto* const timing = config.task.options_as<tasks::TimingTask::Options>();
  if (timing != nullptr && !timing->match_speed && (timing->step_time_s || timing->step_work_flop))
    mean_flop_ = static_cast<double>(timing->local_steps) *
                 timing->step_work_flop.value_or(timing->step_time_s.value_or(0) * kUsualFlops);
  is_global_batch_ = timing != nullptr && timing->scaling == tasks::Scaling::strong;
  const auto* const task = config.task.options_as<tasks::SyntheticTask::Options>();
  if (task == nullptr) return;
  lengths_ =
      tasks::draw_lengths(tasks::length_rules_of(*task), tasks::shards_of(*task, config.miner_count()), config.seed);
  mean_flop_ = lengths_->work_flop.mean();
  knows_sizes_ = !(config.privacy && config.privacy->secure_aggregation);
  if (knows_sizes_) update_bits_ = kBitsPerByte * std::floor(task->result_size_bytes);
}

double ShardCosts::flop_of_busiest_core(std::span<const HistoryRow> ranges, double cores) const {
  double shards = 0;
  for (const HistoryRow& range : ranges) shards += static_cast<double>(range.shards);
  if (has_equal_work()) return std::ceil(shards / cores) * mean_flop();
  const std::uint64_t shards_of_round = lengths_->work_flop.shards();
  std::multiset<double> busy{0};  // the work of each core that has begun
  for (const HistoryRow& range : ranges)
    for (std::uint64_t shard = range.first_shard; shard < end_shard_of(range, lengths_->work_flop); ++shard) {
      const double before = static_cast<double>(busy.size()) < cores ? 0 : busy.extract(busy.begin()).value();
      busy.insert(before + lengths_->work_flop.of(shard % shards_of_round));
    }
  return *busy.rbegin();
}

double ShardCosts::mean_shards(const HistoryRow& range) const {
  constexpr double kLeast = 1e-12;  // A shard without work is counted work too.
  if (has_equal_work()) return static_cast<double>(range.shards);
  return std::max(kLeast, sum_of_range(range, lengths_->work_flop) / mean_flop());
}

double ShardCosts::mean_bits() const {
  return knows_sizes_ ? kBitsPerByte * lengths_->size_bytes.mean() : 0;
}

double ShardCosts::bits(const HistoryRow& range) const {
  if (!knows_sizes_) return 0;
  const protocol::ShardAmounts& sizes = lengths_->size_bytes;
  return kBitsPerByte * (sizes.are_equal() ? std::floor(sizes.mean()) * static_cast<double>(range.shards)
                                           : sum_of_range(range, sizes));
}

}  // namespace stakemine::stress::checker
