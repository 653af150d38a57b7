// SPDX-License-Identifier: Apache-2.0
#include "consensus/yuma/fixed_point.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::consensus {
namespace {

constexpr std::int64_t kTerms = 31;
constexpr Fixed kLargestExponent = 20 * kFixedOne;  // no term of the series overflows up to here
constexpr Fixed kEuler = Fixed{22802600} << 9;  // e with 23 fraction bits, as in the chain's library

__extension__ using Wide = __int128;

}  // namespace

Fixed fixed_share(double share) {
  const auto steps = static_cast<Fixed>(std::floor(share * static_cast<double>(kShareSteps) + 1e-6));
  return (steps << 32) / kShareSteps;
}

Fixed chain_exp(Fixed x) {
  if (x == 0) return kFixedOne;
  if (x == kFixedOne) return kEuler;
  const Fixed size = std::min(x < 0 ? -x : x, kLargestExponent);
  Wide sum = Wide{size} + kFixedOne;
  Fixed term = size;
  for (std::int64_t i = 2; i <= kTerms && term != 0; ++i) {
    const Wide next = (Wide{term} * size) >> 32;
    term = static_cast<Fixed>(next) / i;
    sum += term;
  }
  if (x > 0) return static_cast<Fixed>(sum);
  return static_cast<Fixed>((Wide{1} << 64) / sum);
}

}  // namespace stakemine::consensus
