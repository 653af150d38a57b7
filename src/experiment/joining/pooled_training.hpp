// SPDX-License-Identifier: Apache-2.0
/// The training method of the pooled model of /task/compare.
///
/// If the training uses Python functions, the batch size is not changed.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/learning/placement.hpp"
#include "stakemine/learning/training.hpp"

namespace stakemine::experiment {

/// The run's method with a larger batch. One miner's batch would make the pooled model noisier than the run's, and the
/// comparison would blame pooling for it. With fixed steps, a batch has as many rows as those of a round's miners
/// together. With epochs, an epoch has as many steps as the miners' epochs, in the mean over the rows.
[[nodiscard]] config::Choice<learning::Training> pooled_training(const ExperimentConfig& config,
                                                                 const learning::Partition& partition);

}  // namespace stakemine::experiment
