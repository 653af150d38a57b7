// SPDX-License-Identifier: Apache-2.0
/// Trains the models that /task/compare needs. Each is the model of a run with one honest miner, whose update is the
/// aggregate. Such a run needs no simulation, so that all miners together cost as much as their rows.
#pragma once

#include "stakemine/experiment/simulate.hpp"

#include "experiment/joining/tested_model.hpp"

#include <vector>

namespace stakemine::experiment {

struct LoneRequest {
  const ExperimentConfig& config;
  const tasks::LearningTask& task;  ///< its partition has the holders of the test rows
  Round rounds = 1;
  Measure measure = Measure::accuracy;
};

struct LoneModels {
  std::vector<TestedModel> alone;   ///< [miners] empty entries for miners without training or test rows
  std::vector<TestedModel> pooled;  ///< [miners]
};

/// Uses the stop, the progress and the checkpoints of the options. \throws Interrupted
[[nodiscard]] LoneModels train_alone_and_pooled(const LoneRequest& request, const SimulateOptions& options);

}  // namespace stakemine::experiment
