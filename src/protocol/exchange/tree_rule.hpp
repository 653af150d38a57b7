// SPDX-License-Identifier: Apache-2.0
/// An aggregation rule as the parents of a tree apply it, level by level.
///
/// The rules `centered_clipping` and `sybil_similarity` keep a state between rounds. Each parent has its own state. The
/// rule `trust_bootstrapped` needs a trusted update, which the config gives in the key `root`. Every parent knows this
/// update.
#pragma once

#include "stakemine/aggregation/aggregator.hpp"

#include "protocol/exchange/local_rules.hpp"

#include <cstdint>

namespace stakemine::network {
class TreeNetwork;
}  // namespace stakemine::network

namespace stakemine::protocol {

/// Each parent of the tree's last round applies the rule to the updates of its children. Its result weighs the sum of
/// their weights, and it assumes the same share of that sum to be hostile as the whole network does. If the rule has no
/// result for a single update, the parent passes that update on. If it has none for several, the round has none. The
/// used share of an update is the product of those on its way. Updates must name their senders.
class TreeRule final : public aggregation::Aggregator {
 public:
  struct Setup {
    const aggregation::Aggregator* rule = nullptr;  ///< must outlive this
    const network::TreeNetwork* tree = nullptr;     ///< must outlive this
    std::uint64_t seed = 0;
  };
  explicit TreeRule(const Setup& setup) : setup_(setup) {}

 private:
  struct Level;
  struct CombinedLevel;

  void do_aggregate(const Checked& updates, aggregation::Memory& memory, aggregation::Aggregate& out) const override;
  /// Lets each parent of a level apply the rule to the updates that it receives. It stops at the first refusal.
  /// \param height is the level of the parents, from 1 for those of the miners.
  [[nodiscard]] CombinedLevel combine_level(LocalRules& parents, const Checked& updates, const Level& level,
                                            std::uint32_t height) const;
  /// Applies the rule for one parent. \param inputs are the indices in `level` of the updates that it receives.
  [[nodiscard]] aggregation::Aggregate combine(LocalRules& parents, const Checked& updates, const Level& level,
                                               std::span<const std::size_t> inputs) const;

  Setup setup_;
};

}  // namespace stakemine::protocol
