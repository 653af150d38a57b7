// SPDX-License-Identifier: Apache-2.0
/// Tests a model on the rows of each miner, and keeps what a paired comparison with another model needs.
#pragma once

#include "stakemine/core/archive.hpp"
#include "stakemine/experiment/joining.hpp"
#include "stakemine/experiment/judgement.hpp"
#include "stakemine/tasks/task.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::experiment {

/// A model on the test rows of one miner.
struct TestedModel {
  TestScores scores{};
  /// [test rows] by the measure: the positive class's score, whether the class is right, the squared error, or the
  /// loss.
  std::vector<double> values{};
  bool has_diverged = false;

  void serialize(Archive& archive) {
    archive(scores.accuracy, scores.rmse, scores.loss, scores.auc, values, has_diverged);
  }
};

/// Returns one entry for each miner. \param task its partition has the holders of the test rows. \param model as the
/// task's final_model() gives it. \param measure any other than AUC, accuracy and error stands for the loss.
[[nodiscard]] std::vector<TestedModel> test_by_miner(const tasks::LearningTask& task, const tasks::FinalModel& model,
                                                     Measure measure);

/// Whether a model is no better than a guess, and training has made its loss explode. \param task has one miner, which
/// holds all rows. \param first the parameters before the training.
[[nodiscard]] bool has_diverged(const tasks::LearningTask& task, const tasks::FinalModel& model,
                                std::span<const double> first);

/// The test rows of each miner, ascending.
[[nodiscard]] std::vector<std::vector<std::uint32_t>> test_rows_by_miner(const learning::Partition& partition);

/// Sets the effective numbers of test rows for a classifier. The data must have groups.
void resample_groups(const tasks::Task& task, const learning::TrainedModel& trained, learning::TestRows& rows);

}  // namespace stakemine::experiment
