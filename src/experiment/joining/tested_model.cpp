// SPDX-License-Identifier: Apache-2.0
#include "experiment/joining/tested_model.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/statistics/statistics.hpp"

#include "core/interruption.hpp"
#include "experiment/summary/design_effect.hpp"
#include "learning/data/row_block.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>

namespace stakemine::experiment {
namespace {

struct AppliedModel {
  const learning::Model& model;
  learning::ModelShape shape;
  std::span<const double> parameters;
  learning::DecisionRule rule;
};

std::vector<double> values_of_rows(const AppliedModel& applied, const learning::LabelledRows& rows, Measure measure) {
  learning::ModelScratch scratch;
  std::vector<double> values(rows.size());
  if (rows.labels.empty()) {
    for (std::size_t row = 0; row < rows.size(); ++row) {
      const learning::Evaluation evaluation =
          applied.model.evaluate(applied.shape, applied.parameters, rows.range(row, row + 1), scratch);
      values[row] = measure == Measure::rmse ? evaluation.squared_error_sum : evaluation.loss_sum;
    }
    return values;
  }
  Matrix outputs{rows.size(), applied.shape.classes};
  applied.model.predict(applied.shape, applied.parameters, rows, scratch, outputs.data);
  for (std::size_t row = 0; row < rows.size(); ++row) {
    const bool is_right = applied.rule.class_of(outputs.row(row)) == rows.labels[row];
    values[row] = measure == Measure::auc ? outputs.row(row)[applied.rule.positive] : static_cast<double>(is_right);
  }
  return values;
}

learning::DecisionRule rule_of_model(const learning::TrainedModel& trained) {
  learning::DecisionRule rule = learning::decision_rule(trained);
  if (trained.positive) rule.positive = trained.positive == trained.classes.front() ? 0 : 1;
  return rule;
}

bool is_better_than_guess(const learning::HolderScores& scores, const learning::TestRows& test) {
  if (scores.rmse && test.rmse_of_mean) return *scores.rmse < *test.rmse_of_mean;
  const auto rows = static_cast<double>(test.count);
  const double frequent = std::round(rows * test.most_frequent_class);
  if (scores.auc && statistics::auc_interval(*scores.auc, rows - frequent, frequent).low > 0.5) return true;
  return scores.accuracy && statistics::share_interval(*scores.accuracy, rows).low > test.most_frequent_class;
}

double training_loss(const tasks::LearningTask& task, const learning::TrainedModel& trained) {
  const learning::Dataset& data = *task.data();
  const learning::ModelShape shape{.features = data.features.columns,
                                   .classes = std::max<std::size_t>(1, data.class_names.size())};
  learning::ModelScratch scratch;
  return trained.model.make()->evaluate(shape, trained.parameters, data.train(), scratch).mean_loss();
}

}  // namespace

bool has_diverged(const tasks::LearningTask& task, const tasks::FinalModel& model, std::span<const double> first) {
  // Steps that are too large make a squared error grow without end. The loss of a classifier only jumps around, and
  // class weights raise it, so it must grow further.
  constexpr double kFactorOfNumbers = 2;
  constexpr double kFactorOfClasses = 10;
  const learning::HolderScores& scores = model.holders.front();
  if (!std::isfinite(scores.loss.value_or(0))) return true;
  if (is_better_than_guess(scores, learning::describe_test_rows(*task.data()))) return false;
  const double before = training_loss(task, task.final_model(first, {}).trained.value());
  const double most =
      task.data()->labels.empty() ? kFactorOfNumbers * before : kFactorOfClasses * std::max(1.0, before);
  const double after = training_loss(task, model.trained.value());
  return !std::isfinite(after) || after > most;
}

std::vector<TestedModel> test_by_miner(const tasks::LearningTask& task, const tasks::FinalModel& model,
                                       Measure measure) {
  STAKEMINE_ASSERT(model.trained.has_value(), "a learning task has a model");
  const learning::TrainedModel& trained = *model.trained;
  const learning::Dataset& data = *task.data();
  const auto made = trained.model.make();
  const AppliedModel applied{
      .model = *made,
      .shape = {.features = data.features.columns, .classes = std::max<std::size_t>(1, data.class_names.size())},
      .parameters = trained.parameters,
      .rule = rule_of_model(trained)};
  const auto test_rows = test_rows_by_miner(task.partition());
  std::vector<TestedModel> tested(test_rows.size());
  learning::RowBlock block;
  for (std::size_t miner = 0; miner < tested.size(); ++miner) {
    if (test_rows[miner].empty()) continue;
    interruption_point();
    const learning::HolderScores& scores = model.holders[miner];
    tested[miner] = {
        .scores = {.accuracy = scores.accuracy, .rmse = scores.rmse, .loss = scores.loss, .auc = scores.auc},
        .values = values_of_rows(applied, block.gather(data.test(), test_rows[miner]), measure)};
  }
  return tested;
}

void resample_groups(const tasks::Task& task, const learning::TrainedModel& trained, learning::TestRows& rows) {
  const auto* const learner = dynamic_cast<const tasks::LearningTask*>(&task);
  if (learner == nullptr || learner->data()->labels.empty()) return;
  const learning::Dataset& data = *learner->data();
  const auto made = trained.model.make();
  const AppliedModel applied{.model = *made,
                             .shape = {.features = data.features.columns, .classes = data.class_names.size()},
                             .parameters = trained.parameters,
                             .rule = rule_of_model(trained)};
  const auto effective = [&](const std::vector<double>& values) {
    return static_cast<double>(rows.count) / design_effect(values, std::span{data.groups}.subspan(data.train_count));
  };
  rows.effective_for_accuracy = effective(values_of_rows(applied, data.test(), Measure::accuracy));
  if (data.class_names.size() != 2) return;
  const std::span<const std::uint32_t> labels = data.test().labels;
  rows.effective_for_auc = effective(influences_on_auc(values_of_rows(applied, data.test(), Measure::auc), labels));
  rows.effective_for_risk = effective({labels.begin(), labels.end()});
}

std::vector<std::vector<std::uint32_t>> test_rows_by_miner(const learning::Partition& partition) {
  std::vector<std::vector<std::uint32_t>> rows(partition.held.size());
  for (std::uint32_t row = 0; row < partition.test_holders.size(); ++row)
    if (const std::uint32_t miner = partition.test_holders[row]; miner != learning::Partition::kNobody)
      rows[miner].push_back(row);
  return rows;
}

}  // namespace stakemine::experiment
