// SPDX-License-Identifier: Apache-2.0
/// An aggregation rule as the members of gossip groups apply it.
#pragma once

#include "protocol/exchange/gossip_models.hpp"
#include "protocol/exchange/local_rules.hpp"

#include <map>
#include <vector>

namespace stakemine::protocol {

/// Each member subtracts its model of the round before from the trained models of its group. The rule turns these
/// differences into its step. If the rule has no result, the member's own update is its step. If no member gets a
/// result, the round has none. The aggregate is the mean step. Updates must name their senders. The *share* of an
/// update is the part of it that the rule has used (Aggregate::used_shares).
class GossipRule final : public aggregation::Aggregator {
 public:
  struct Setup {
    const aggregation::Aggregator* rule = nullptr;  ///< must outlive this
    GossipModels* models = nullptr;                 ///< must outlive this
    std::uint64_t seed = 0;
    bool makes_steps = false;  ///< false: the models stay, as when an attacker tries the rule
  };
  explicit GossipRule(const Setup& setup) : setup_(setup) {}

 private:
  struct Steps;

  void do_aggregate(const Checked& updates, aggregation::Memory& memory, aggregation::Aggregate& out) const override;
  /// Applies the rule for one member. \param inputs the rows of the group's valid updates.
  [[nodiscard]] aggregation::Aggregate step_of(MinerIndex member, LocalRules& rules, const Checked& updates,
                                               std::span<const std::size_t> inputs) const;
  /// Computes the step of each member of the group, and adds it to `steps`.
  void add_group(std::span<const MinerIndex> group, LocalRules& rules, const Checked& updates, Steps& steps) const;

  Setup setup_;
};

}  // namespace stakemine::protocol
