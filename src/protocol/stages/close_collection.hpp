// SPDX-License-Identifier: Apache-2.0
/// Ends the collection of updates, in whichever way they have travelled. Attackers replace their updates now, as if
/// they had seen all honest ones before they sent their own. Of several copies of the same shards, the first is kept.
#pragma once

#include "protocol/round_stage.hpp"
#include "protocol/run_parts.hpp"

namespace stakemine::protocol {

class CloseCollection final : public RoundStage {
 public:
  /// \param parts must outlive this.
  explicit CloseCollection(RunParts& parts) : parts_(parts) {}

  [[nodiscard]] std::string_view name() const override { return "close_collection"; }
  std::optional<Request> begin(RoundState& round, engine::Context& context) override;

 private:
  /// Returns, for each range of shards, the update that arrived first. The list is ascending.
  [[nodiscard]] std::vector<std::size_t> first_copies(const RoundState& round, const WorkPlan& plan) const;
  /// Applies each attacker's forged update to the attacker's model, which it then shares with its gossip group.
  void forge_models(const RoundState& round);

  RunParts& parts_;
};

}  // namespace stakemine::protocol
