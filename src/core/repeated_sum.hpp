// SPDX-License-Identifier: Apache-2.0
/// Adds one number many times, with the bits that a loop would give.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>

namespace stakemine {

/// Returns what `sum += term` leaves after so many times. O(log times). \param sum, term ≥ 0.
[[nodiscard]] inline double add_repeatedly(double sum, double term, std::uint64_t times) {
  constexpr std::uint64_t kFraction = (std::uint64_t{1} << 52U) - 1;
  // Between two powers of two, all additions round alike, once the first has broken a possible tie.
  while (times >= 3) {
    const auto first = std::bit_cast<std::uint64_t>(sum += term);
    const auto second = std::bit_cast<std::uint64_t>(sum += term);
    const auto third = std::bit_cast<std::uint64_t>(sum += term);
    times -= 3;
    if (third == second) return sum;
    if (third > (first | kFraction)) continue;
    const std::uint64_t step = third - second, steps = std::min(times, ((first | kFraction) - third) / step);
    sum = std::bit_cast<double>(third + steps * step);
    times -= steps;
  }
  for (; times > 0; --times) sum += term;
  return sum;
}

}  // namespace stakemine
