// SPDX-License-Identifier: Apache-2.0
#include "experiment/joining/pooled_training.hpp"

#include "stakemine/learning/config.hpp"

#include "experiment/config/protocol_defaults.hpp"
#include "learning/training/distributed_gradient.hpp"
#include "learning/training/federated_averaging.hpp"
#include "learning/training/scaffold.hpp"

#include <algorithm>
#include <cmath>
#include <memory>

namespace stakemine::experiment {
namespace {

using TrainingChoice = config::Choice<learning::Training>;

std::uint64_t rows_of_one_step(std::uint64_t batch, const ExperimentConfig& config, const TrainingChoice& training,
                               const learning::Partition& partition) {
  std::uint64_t holders = 0;
  std::uint64_t rows = 0;
  for (const learning::RowRange held : partition.held) {
    holders += held.size() > 0 ? 1U : 0U;
    rows += std::min<std::uint64_t>(batch, held.size());
  }
  std::uint64_t updates = holders;
  if (config.protocol.is_asynchronous()) {
    updates = buffer_size(config);
  } else if (const auto clients = training.make()->clients()) {
    updates = std::min(holders, clients->among(holders));
  }
  return static_cast<std::uint64_t>(
      std::ceil(static_cast<double>(rows) * static_cast<double>(updates) / static_cast<double>(holders)));
}

std::uint64_t rows_of_equal_epochs(std::uint64_t batch, const learning::Partition& partition) {
  double rows = 0;
  double steps_of_rows = 0;
  for (const learning::RowRange held : partition.held) {
    const auto held_rows = static_cast<double>(held.size());
    rows += held_rows;
    steps_of_rows += held_rows * std::ceil(held_rows / static_cast<double>(batch));
  }
  return static_cast<std::uint64_t>(std::ceil(rows * rows / steps_of_rows));
}

// Returns an empty choice unless the method has these options, and batches.
template <class Options>
TrainingChoice with_pooled_batch(const ExperimentConfig& config, const TrainingChoice& training,
                                 const learning::Partition& partition) {
  const auto* const given = training.options_as<Options>();
  if (given == nullptr || !given->batch_size) return {};
  const std::uint64_t batch = *given->batch_size;
  auto options = std::make_shared<Options>(*given);
  options->batch_size = std::max(batch, rows_of_one_step(batch, config, training, partition));
  if constexpr (requires { given->local_steps; })
    if (!given->local_steps) options->batch_size = rows_of_equal_epochs(batch, partition);
  return training.with_options(std::move(options));
}

}  // namespace

config::Choice<learning::Training> pooled_training(const ExperimentConfig& config,
                                                   const learning::Partition& partition) {
  const TrainingChoice& training = config.task.options_as<learning::LearningTaskConfig>()->training;
  if (auto changed = with_pooled_batch<learning::DistributedGradient::Options>(config, training, partition))
    return changed;
  if (auto changed = with_pooled_batch<learning::FederatedAveraging::Options>(config, training, partition))
    return changed;
  if (auto changed = with_pooled_batch<learning::Scaffold::Options>(config, training, partition)) return changed;
  return training;
}

}  // namespace stakemine::experiment
