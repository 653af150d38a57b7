// SPDX-License-Identifier: Apache-2.0
#include "tasks/timing_workload.hpp"

#include "stakemine/protocol/work_plan.hpp"

#include "tasks/matched_steps.hpp"

#include <utility>

namespace stakemine::tasks {

TimingWorkload::TimingWorkload(const Shape& shape, std::uint64_t miners, const protocol::Population* population,
                               learning::UpdateCompressor compressor, const learning::ModelSharing& sharing,
                               learning::UpdateCompressor download_compressor)
    : shape_(shape),
      population_(population),
      compressor_(std::move(compressor)),
      download_compressor_(std::move(download_compressor)),
      sharing_(sharing) {
  for (std::uint64_t miner = 0; miner < miners; ++miner) shards_.push_back({miner, 1});
}

// Assignments are made before begin_round(). They contain what the last round has changed; at first, the whole model.
std::uint64_t TimingWorkload::assignment_bytes(protocol::ShardRange) const {
  return sharing_.news_after(round_, shape_.parameters).size() * shape_.number_bytes;
}

std::optional<std::uint64_t> TimingWorkload::model_change_bytes() const {
  if (!download_compressor_.compresses()) return std::nullopt;
  return download_compressor_.message_bytes(shape_.parameters, shape_.number_bytes);
}

std::uint64_t TimingWorkload::update_message_bytes() const {
  return compressor_.message_bytes(sharing_.fragment(round_, shape_.parameters).size(), shape_.number_bytes);
}

void TimingWorkload::begin_round(Round round, const protocol::WorkPlan& plan) {
  round_ = round;
  if (shape_.batch_flops && plan.size() > 0) shape_.step_flops = *shape_.batch_flops / static_cast<double>(plan.size());
  if (shape_.match_speed) steps_ = matched_steps(plan);
}

std::vector<std::uint64_t> TimingWorkload::matched_steps(const protocol::WorkPlan& plan) const {
  std::vector<std::uint64_t> counts(shards_.size(), shape_.local_steps);
  match_steps(
      shape_.local_steps, plan, population_, [this](protocol::ShardRange) { return shape_.step_flops; }, counts);
  return counts;
}

std::uint64_t TimingWorkload::steps(MinerIndex miner, protocol::ShardRange) const {
  return steps_.empty() ? shape_.local_steps : steps_[miner];
}

double TimingWorkload::flops(MinerIndex miner, protocol::ShardRange shards) const {
  return static_cast<double>(steps(miner, shards)) * shape_.step_flops;
}

}  // namespace stakemine::tasks
