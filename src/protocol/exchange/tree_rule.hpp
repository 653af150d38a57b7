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
    const network::TreeNetwork* tree = nullptr;     ///< the same
    std::uint64_t seed = 0;
  };
  explicit TreeRule(const Setup& setup) : setup_(setup) {}

 private:
  struct Level;
  void do_aggregate(const Checked& updates, aggregation::Memory& memory, aggregation::Aggregate& out) const override;
  /// Applies the rule to some of a level's updates. \param inputs indices of these.
  [[nodiscard]] aggregation::Aggregate combine(LocalRules& parents, const Checked& updates, const Level& level,
                                               std::span<const std::size_t> inputs) const;

  Setup setup_;
};

}  // namespace stakemine::protocol
