// SPDX-License-Identifier: Apache-2.0
/// Adds the coordinator's noise to the aggregate if it is the one who adds noise, and records the privacy that has been
/// lost.
#pragma once

#include "protocol/round_stage.hpp"
#include "protocol/run_parts.hpp"

namespace stakemine::protocol {

class ProtectAggregate final : public RoundStage {
 public:
  static constexpr Metric kMetrics[] = {{"epsilon", ""}};

  /// \param parts must outlive this.
  explicit ProtectAggregate(RunParts& parts) : parts_(parts), privacy_(parts.differential_privacy.value()) {}

  [[nodiscard]] std::string_view name() const override { return "protect_aggregate"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  void serialize(Archive& archive) override { archive(privacy_); }
  void report(const RoundState& round, RunOutcome& outcome) const override;

 private:
  /// Divides the sum by the expected weight of all miners instead of that of the updates, which tells who took part.
  void hide_participants(RoundState& round, double expected_weight) const;
  void add_noise(RoundState& round) const;

  RunParts& parts_;
  DifferentialPrivacy& privacy_;
};

}  // namespace stakemine::protocol
