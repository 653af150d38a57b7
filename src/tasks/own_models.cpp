// SPDX-License-Identifier: Apache-2.0
#include "tasks/own_models.hpp"

#include "stakemine/protocol/work_plan.hpp"

#include <algorithm>
#include <limits>

namespace stakemine::tasks {

void OwnModels::begin_round(Round round, const protocol::WorkPlan& plan, std::span<const double> shared) {
  round_ = round;
  if (round == 1) return;
  const learning::ParameterRange exchanged = sharing_.fragment(round - 1, shared.size());
  const auto result = shared.subspan(exchanged.begin, exchanged.size());
  results_[round - 1] = {result.begin(), result.end()};
  std::uint64_t fewest_steps = std::numeric_limits<std::uint64_t>::max();
  for (std::size_t i = 0; i < plan.size(); ++i)
    fewest_steps = std::min(fewest_steps, workload_.steps(plan.miner[i], plan.shards[i]));
  const Round most_later = 1 + sharing_.overlap_steps / fewest_steps;
  std::erase_if(results_, [&](const auto& entry) { return entry.first + most_later < round; });
}

void OwnModels::train(const Turn& turn, const Train& train_model) {
  const learning::OwnModel model = of(turn.miner, workload_.steps(turn.miner, turn.shards), turn.shared);
  train_model(&model);
}

learning::OwnModel OwnModels::of(MinerIndex miner, std::uint64_t steps, std::span<const double> shared) {
  std::vector<double>& own = parameters_[miner];
  if (last_round_[miner] + 1 != round_ || own.empty()) own.assign(shared.begin(), shared.end());
  last_round_[miner] = round_;
  learning::OwnModel model{.parameters = own, .keep = sharing_.keep};
  // The result that the miner takes over in this round belongs to an earlier one, by more rounds the more steps
  // overlap.
  const Round rounds_later = 1 + sharing_.overlap_steps / steps;
  if (round_ <= rounds_later) return model;
  const auto found = results_.find(round_ - rounds_later);
  if (found == results_.end()) return model;
  model.result = found->second;
  model.begin = sharing_.fragment(found->first, shared.size()).begin;
  model.after_steps = sharing_.overlap_steps % steps;
  return model;
}

}  // namespace stakemine::tasks
