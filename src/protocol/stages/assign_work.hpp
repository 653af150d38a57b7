// SPDX-License-Identifier: Apache-2.0
/// Decides which miners take part in the round and which shards each of them gets.
#pragma once

#include "protocol/books/load_imbalance.hpp"
#include "protocol/intermittent_attackers.hpp"
#include "protocol/round_stage.hpp"
#include "protocol/run_parts.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace stakemine::protocol {

class AssignWork final : public RoundStage {
 public:
  static constexpr Metric kMetrics[] = {
      {"shards", "shards", Combine::sum, MetricGroup::work, Shown::always},
      {"participants", "miners", Combine::sum, MetricGroup::work, Shown::always, "participants",
       "Miners that got work."},
      {"mismatch_s", "s", Combine::sum, MetricGroup::other},
      {"rounding_s", "s", Combine::sum, MetricGroup::other},
  };

  /// \param parts must outlive this.
  explicit AssignWork(RunParts& parts) : parts_(parts), intermittent_(parts.setup.seed, parts.population) {}

  [[nodiscard]] std::string_view name() const override { return "assign_work"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;
  std::optional<Request> on_responses(RoundState& round, const engine::Responses&, engine::Context& context) override {
    round.why_no_update = {};
    return begin(round, context);
  }
  void serialize(Archive& archive) override;
  void report(const RoundState& round, RunOutcome& outcome) const override;

 private:
  void add_copies(RoundState& round, VirtualTime now);
  void record_imbalance(RoundState& round);

  RunParts& parts_;
  IntermittentAttackers intermittent_;
  struct {
    std::optional<std::uint64_t> stake_version;
    ExactShares shares;
  } usual_;  // of the assigner's own weights, which change only with the stakes
};

}  // namespace stakemine::protocol
