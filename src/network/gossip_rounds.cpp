// SPDX-License-Identifier: Apache-2.0
#include "network/gossip_rounds.hpp"

#include "stakemine/core/assert.hpp"
#include "stakemine/core/random.hpp"

#include <algorithm>
#include <set>

namespace stakemine::network {
namespace {

KeyedRandom random_of(std::uint64_t seed, std::uint64_t round) {
  return {seed, Purpose::gossip_groups, 0, round};
}

// Draws distinct numbers below `places` (Bentley and Floyd 1987, "A sample of brilliance").
std::vector<std::uint64_t> draw_places(std::uint64_t places, std::size_t count, KeyedRandom random) {
  STAKEMINE_ASSERT(count <= places);
  std::set<std::uint64_t> drawn;
  for (std::uint64_t most = places - count; most < places; ++most)
    if (!drawn.insert(random.below(most + 1)).second) drawn.insert(most);
  std::vector<std::uint64_t> result{drawn.begin(), drawn.end()};
  shuffle(std::span{result}, random);
  return result;
}

}  // namespace

GossipRounds::GossipRounds(const GossipOptions& options, std::uint64_t seed, std::size_t miners)
    : options_(options), seed_(seed) {
  if (options_.formation == GossipFormation::grid) places_ = draw_places(options_.places(), miners, random_of(seed, 0));
}

GossipGroups GossipRounds::groups(std::uint64_t round, std::span<const std::uint32_t> present) const {
  std::vector<std::uint32_t> order{present.begin(), present.end()};
  std::ranges::sort(order);
  if (options_.formation == GossipFormation::grid) return grid_groups(order, places_, options_, round);
  KeyedRandom random = random_of(seed_, round);
  shuffle(std::span{order}, random);
  return random_groups(order, options_.size);
}

}  // namespace stakemine::network
