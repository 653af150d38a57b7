// SPDX-License-Identifier: Apache-2.0
/// Forms the groups in which the miners of a run average their models.
#pragma once

#include "stakemine/network/gossip_groups.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::network {

/// The groups of a round follow from the seed, the round and the miners that are present. Immutable; thread-safe.
class GossipRounds {
 public:
  /// \param miners at most options.places() if the groups are lines of a grid, whose places are drawn here.
  GossipRounds(const GossipOptions& options, std::uint64_t seed, std::size_t miners);

  /// \param round from 1. \param present miners, in any order.
  [[nodiscard]] GossipGroups groups(std::uint64_t round, std::span<const std::uint32_t> present) const;

 private:
  GossipOptions options_;
  std::uint64_t seed_;
  std::vector<std::uint64_t> places_;  // [miners] empty if groups are random
};

}  // namespace stakemine::network
