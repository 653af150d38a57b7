// SPDX-License-Identifier: Apache-2.0
/// Puts things that are equal in all else into a drawn order.
#pragma once

#include <cstdint>

namespace stakemine {

/// The item with the lower rank comes first. Different items have different ranks. With the seed 0, the rank is the
/// item's number; otherwise it is the output function of SplitMix64 (Steele, Lea and Flood 2014).
[[nodiscard]] constexpr std::uint64_t tie_rank(std::uint64_t seed, std::uint64_t item) {
  if (seed == 0) return item;
  std::uint64_t bits = seed + item * 0x9E3779B97F4A7C15U;
  bits = (bits ^ (bits >> 30U)) * 0xBF58476D1CE4E5B9U;
  bits = (bits ^ (bits >> 27U)) * 0x94D049BB133111EBU;
  return bits ^ (bits >> 31U);
}

}  // namespace stakemine
