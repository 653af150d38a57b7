// SPDX-License-Identifier: Apache-2.0
/// Measures how much each update improves the model, for reward rules that pay by it. Runs before the model changes.
#pragma once

#include "protocol/round_stage.hpp"
#include "protocol/run_parts.hpp"

#include <cstdint>
#include <vector>

namespace stakemine::protocol {

class MeasureContributions final : public RoundStage {
 public:
  static constexpr bool kReadsSingleResults = true;
  static constexpr bool kReadsUpdates = true;

  /// \param parts must outlive this.
  explicit MeasureContributions(RunParts& parts);

  [[nodiscard]] std::string_view name() const override { return "measure_contributions"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  void serialize(Archive& archive) override { archive(total_, variance_, evaluations_); }
  void report(const RoundState& round, RunOutcome& outcome) const override;

 private:
  void measure_quality(RoundState& round) const;
  void measure_contribution(RoundState& round);

  RunParts& parts_;
  std::vector<double> total_, variance_;  // [miners] sums over all rounds; empty if the rule pays by quality
  std::uint64_t evaluations_ = 0;         // number of evaluations of the model
};

}  // namespace stakemine::protocol
