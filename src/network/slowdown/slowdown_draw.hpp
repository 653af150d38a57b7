// SPDX-License-Identifier: Apache-2.0
/// The draw of a slowdown for one miner and round.
#pragma once

#include "stakemine/network/slowdown.hpp"

#include <cstdint>

namespace stakemine::network {

/// \param round counts from 1, because the draw of round 0 has determined the miner's speed.
[[nodiscard]] inline double slowdown_in_round(const Slowdown& slowdown, std::uint64_t seed, std::uint64_t miner,
                                              std::uint64_t round) {
  KeyedRandom random{seed, Purpose::speed, miner, round};
  return slowdown.factor(random);
}

}  // namespace stakemine::network
