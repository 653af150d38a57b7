// SPDX-License-Identifier: Apache-2.0
/// Changes the model's parameters with the aggregate, and evaluates the new model on the training and test data. No
/// other stage changes the model.
#pragma once

#include "stakemine/protocol/model_workload.hpp"

#include "protocol/as_model_workload.hpp"
#include "protocol/round_stage.hpp"
#include "protocol/run_parts.hpp"

namespace stakemine::protocol {

class EvaluateModel final : public RoundStage {
 public:
  static constexpr Metric kMetrics[] = {
      {"train_loss", "", Combine::last, MetricGroup::model},
      {"test_accuracy", "", Combine::last, MetricGroup::model},
      {"parameter_norm", "", Combine::last, MetricGroup::model},
      {"test_loss", "", Combine::last, MetricGroup::model},
      {"test_rmse", "", Combine::last, MetricGroup::model},
      {"test_auc", "", Combine::last, MetricGroup::model},
      {"attack_success", "", Combine::last, MetricGroup::attack_goal},
  };

  /// \param parts must outlive this.
  explicit EvaluateModel(RunParts& parts) : parts_(parts), model_(as_model_workload(parts.workload)) {}

  [[nodiscard]] std::string_view name() const override { return "evaluate_model"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  /// Evaluates the model in this round, whether or not it is due.
  void evaluate(RoundState& round, engine::Context& context);
  static void write(const Evaluation& evaluation, MetricRow& metrics);

 private:
  RunParts& parts_;
  ModelWorkload* model_;  // the workload, or null if it is of another kind
};

}  // namespace stakemine::protocol
