// SPDX-License-Identifier: Apache-2.0
/// Decides which miners take part in the round and which shards each of them gets.
#pragma once

#include "stakemine/protocol/round_stage.hpp"

#include "protocol/intermittent_attackers.hpp"
#include "protocol/run_parts.hpp"

#include <cstdint>
#include <vector>

namespace stakemine::protocol {

class AssignWork final : public RoundStage {
 public:
  static constexpr Metric kMetrics[] = {
      {"shards", "shards", Combine::sum, MetricGroup::work, Shown::always},
      {"participants", "miners", Combine::sum, MetricGroup::work, Shown::always},
  };

  /// \param parts must outlive this.
  explicit AssignWork(RunParts& parts) : parts_(parts), intermittent_(parts.setup.seed, parts.population) {}

  [[nodiscard]] std::string_view name() const override { return "assign_work"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  void report(const RoundState& round, RunOutcome& outcome) const override;

 private:
  RunParts& parts_;
  IntermittentAttackers intermittent_;
};

}  // namespace stakemine::protocol
