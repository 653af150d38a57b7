// SPDX-License-Identifier: Apache-2.0
/// Ends the run before a round that could exceed the privacy budget. It follows the payments, because they can change
/// the stakes, and with them what the next round costs each miner.
#pragma once

#include "protocol/round_stage.hpp"
#include "protocol/round_state.hpp"
#include "protocol/run_parts.hpp"
#include "protocol/stages/evaluate_model.hpp"

namespace stakemine::protocol {

class KeepBudget final : public RoundStage {
 public:
  /// \param parts must outlive this.
  explicit KeepBudget(RunParts& parts) : privacy_(parts.differential_privacy.value()), evaluation_(parts) {}

  [[nodiscard]] std::string_view name() const override { return "keep_budget"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override {
    if (!privacy_.is_spent()) return std::nullopt;
    round.ends_run = true;
    // Evaluate the final model, unless this round has done so. Only an evaluation sets "parameter_norm".
    const bool is_evaluated = round.record["parameter_norm"].has_value();
    if (!is_evaluated) evaluation_.evaluate(round, context);
    return std::nullopt;
  }

 private:
  const DifferentialPrivacy& privacy_;
  EvaluateModel evaluation_;
};

}  // namespace stakemine::protocol
