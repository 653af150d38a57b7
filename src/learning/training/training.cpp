// SPDX-License-Identifier: Apache-2.0
#include "stakemine/learning/training.hpp"

#include "stakemine/core/assert.hpp"

#include "config/member_calls.hpp"
#include "learning/training/distributed_gradient.hpp"
#include "learning/training/federated_averaging.hpp"
#include "learning/training/scaffold.hpp"

namespace stakemine::learning {

const config::Family<Training>& Training::family() {
  static const config::Family<Training> all{
      "training",
      "How miners compute updates and how the coordinator applies them.",
      {config::member<DistributedGradient, Training>(
           "distributed_gradient",
           "Each miner sends the gradient over its rows; the coordinator makes one gradient step per round.",
           "Chu et al. 2006, Map-reduce for machine learning on multicore"),
       config::member<FederatedAveraging, Training>(
           "federated_averaging",
           "Each miner descends on its own rows and sends the difference to the coordinator's model. If the miners use "
           "AdamW and the coordinator uses `nesterov`, the method is DiLoCo (Douillard et al. 2023).",
           "McMahan et al. 2017, arXiv:1602.05629; Reddi et al. 2021, arXiv:2003.00295; Li et al. 2020, "
           "arXiv:1812.06127"),
       config::member<Scaffold, Training>(
           "scaffold",
           "Local descent, corrected by the difference between a miner's own gradient and that of all miners. The data "
           "for the correction travel too, so a miner sends and receives 2p numbers for a model with p parameters. The "
           "aggregation rule treats these numbers as one vector. Privacy, compression, robust rules and asynchronous "
           "mode can make the correction inaccurate. The run then warns.",
           "Karimireddy et al. 2020, SCAFFOLD: stochastic controlled averaging for federated learning")}};
  return all;
}

void Training::compute_update(const LocalTask& task, ModelScratch& scratch, std::span<double> result) const {
  STAKEMINE_ASSERT(task.rows.size() > 0, "a miner without rows has no update");
  STAKEMINE_ASSERT(result.size() == update_size(task.parameters.size()));
  STAKEMINE_ASSERT(task.memory.size() == memory_size(task.parameters.size()));
  STAKEMINE_ASSERT(task.broadcast.size() == broadcast_size(task.parameters.size()));
  STAKEMINE_ASSERT(!task.record_clip || record_rate(), "only sums over records can be clipped by record");
  config::call_member(*this, [&] { do_compute_update(task, scratch, result); });
}

double Training::update_flops(const Model& model, const ModelShape& shape, std::uint64_t rows,
                              std::optional<std::uint64_t> steps) const {
  return do_update_flops(model, shape, rows, steps);
}

void Training::server_step(const ServerStep& step, std::span<double> parameters) const {
  STAKEMINE_ASSERT(step.aggregate.size() == update_size(parameters.size()));
  STAKEMINE_ASSERT(step.state.size() == state_size(parameters.size()));
  config::call_member(*this, [&] { do_server_step(step, parameters); });
}

}  // namespace stakemine::learning
