// SPDX-License-Identifier: Apache-2.0
/// The part of LearningWorkload that measures the model after a round.
#include "stakemine/learning/classifier_scores.hpp"

#include "learning/model/evaluate_rows.hpp"
#include "tasks/learning_workload.hpp"
#include "tasks/model_buffers.hpp"
#include "tasks/task_settings.hpp"
#include "tasks/test_outputs.hpp"

namespace stakemine::tasks {

protocol::Evaluation LearningWorkload::evaluate(const BlockRunner& runner) const {
  const learning::Model& model = *parts_.model;
  const std::span<const double> shared = shared_parameters();
  const BlockRunner workers = worker_runner();
  const auto evaluate_on = [&](const learning::LabelledRows& rows, const Division& division) {
    return learning::evaluate_rows(model, shape_, shared, rows, workers ? workers : runner, division);
  };
  protocol::Evaluation result;
  if (const learning::LabelledRows train = weighed(parts_.data->train()); parts_.evaluation.train_loss)
    result.train_loss = evaluate_on(train, divided_.train).loss_sum / train.total_weight() +
                        model.penalty(shape_, shared);  // the objective
  result.parameter_norm = parameter_norm();
  const learning::LabelledRows test = parts_.data->test();
  if (test.size() == 0) return result;

  const learning::Evaluation evaluation = evaluate_on(test, divided_.test);
  result.test_loss = evaluation.mean_loss();
  if (model.target() == learning::Target::classes) {
    result.test_accuracy = evaluation.accuracy();
  } else if (buffers_->measures_error()) {
    result.test_rmse = evaluation.rmse();
  }
  const learning::DecisionRule rule =
      choose_rule(parts_.threshold, parts_.positive_class, model, shared, *parts_.data, divided_.train);
  if (parts_.auc_class || rule.threshold) {
    const Matrix outputs = test_outputs(model, shape_, shared, test, divided_.test);
    if (parts_.auc_class) result.test_auc = learning::area_under_curve(outputs.view(), test.labels, *parts_.auc_class);
    if (rule.threshold) result.test_accuracy = rule.accuracy(outputs.view(), test.labels);
  }
  if (const learning::LabelledRows& attacked = poisoning_.goal.rows(); attacked.size() > 0) {
    const Division division = Division::evenly(*parts_.ranks, attacked.size());
    result.attack_success =
        rule.threshold ? rule.accuracy(test_outputs(model, shape_, shared, attacked, division).view(), attacked.labels)
                       : evaluate_on(attacked, division).accuracy();
  }
  return result;
}

}  // namespace stakemine::tasks
