// SPDX-License-Identifier: Apache-2.0
/// Ends the run after the first round whose row of rounds.csv meets a condition.
#pragma once

#include "stakemine/config/condition.hpp"

#include "protocol/round_stage.hpp"
#include "protocol/run_parts.hpp"
#include "protocol/stages/evaluate_model.hpp"

#include <optional>

namespace stakemine::protocol {

class StopWhen final : public RoundStage {
 public:
  /// \param parts must outlive this. \throws UserError if the task does not measure the condition's column.
  explicit StopWhen(RunParts& parts);

  [[nodiscard]] std::string_view name() const override { return "stop_when"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  void serialize(Archive& archive) override { archive(is_met_, value_); }
  void report(const RoundState& round, RunOutcome& outcome) const override;

 private:
  /// Returns the round's value of the condition's column, if it has one.
  [[nodiscard]] std::optional<double> value_in(const RoundState& round) const;

  RunParts& parts_;
  config::Condition condition_;
  std::optional<MetricId> column_;  // absent: the column "round", or a metric of a user's own work
  EvaluateModel evaluation_;
  bool is_met_ = false;
  double value_ = 0;  // that met the condition
};

}  // namespace stakemine::protocol
