// SPDX-License-Identifier: Apache-2.0
#include "protocol/stages/evaluate_model.hpp"

#include "protocol/exchange/control_variates.hpp"
#include "protocol/round_state.hpp"

#include <algorithm>
#include <vector>

namespace stakemine::protocol {
namespace {

const MetricId kTrainLoss{"train_loss"}, kTestLoss{"test_loss"}, kTestAccuracy{"test_accuracy"}, kTestRmse{"test_rmse"},
    kAttackSuccess{"attack_success"}, kParameterNorm{"parameter_norm"}, kTestAuc{"test_auc"};

// The updates that the rule has rejected, or that a step has not selected; ascending.
std::vector<std::size_t> unused_updates(const RoundState& round) {
  const auto& selected = round.aggregate.selected;
  if (!selected) return round.aggregate.rejected;
  std::vector<std::size_t> unused;
  for (std::size_t update = 0; update < round.plan.size(); ++update)
    if (!std::binary_search(selected->begin(), selected->end(), update)) unused.push_back(update);
  return unused;
}

}  // namespace

std::optional<Request> EvaluateModel::begin(RoundState& round, engine::Context& context) {
  if (model_ != nullptr && model_->has_control_variates())
    settle_control_variates(parts_, round, unused_updates(round), *model_);
  if (!round.aggregate.result.empty()) {
    if (model_ != nullptr)
      model_->combine_buffers({.round = round.number,
                               .plan = &round.plan,
                               .rejected = unused_updates(round),
                               .is_mean = parts_.aggregator.rule().is_weighted_mean()});
    parts_.workload.apply(round.aggregate.result);
  }
  if (round.number < parts_.setup.first_evaluated_round) return std::nullopt;
  const bool is_last = round.number == parts_.setup.rounds || round.ends_run;
  if (model_ != nullptr && round.number % model_->evaluation_interval() != 0 && !is_last) return std::nullopt;
  evaluate(round, context);
  return std::nullopt;
}

void EvaluateModel::evaluate(RoundState& round, engine::Context& context) {
  write(parts_.workload.evaluate(runner_of(context)), round.record.metrics);
  if (model_ != nullptr) model_->record_metrics(round.number);
}

void EvaluateModel::write(const Evaluation& evaluation, MetricRow& metrics) {
  metrics.set(kTrainLoss, evaluation.train_loss);
  metrics.set(kTestLoss, evaluation.test_loss);
  metrics.set(kTestAccuracy, evaluation.test_accuracy);
  metrics.set(kTestRmse, evaluation.test_rmse);
  metrics.set(kTestAuc, evaluation.test_auc);
  metrics.set(kAttackSuccess, evaluation.attack_success);
  metrics.set(kParameterNorm, evaluation.parameter_norm);
}

}  // namespace stakemine::protocol
