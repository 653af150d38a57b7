// SPDX-License-Identifier: Apache-2.0
#include "stake/allocation/apportionment_rules.hpp"
#include "stake/allocation/selection.hpp"
#include "stake/wide.hpp"

#include <limits>
#include <vector>

namespace stakemine::stake {

void Droop::do_apportion(std::uint64_t seats, std::span<const std::uint64_t> weights, const Draw&,
                         std::span<std::uint64_t> out) const {
  const Uint128 quota = sum_of(weights) / (seats + 1) + 1;
  // If the quota does not fit 64 bits, every weight is its own remainder.
  const bool all_below = quota > std::numeric_limits<std::uint64_t>::max();
  const auto divisor = static_cast<std::uint64_t>(quota);
  // Remainders plus one, because 0 marks miners without weight.
  std::vector<Uint128> keys(weights.size());
  std::uint64_t left = seats, positive = 0;
  for (std::size_t i = 0; i < weights.size(); ++i) {
    if (weights[i] == 0) continue;
    ++positive;
    const std::uint64_t quotient = all_below ? 0 : weights[i] / divisor;
    keys[i] = Uint128{weights[i]} - Uint128{quotient} * divisor + 1;
    out[i] = quotient;
    left -= quotient;  // Σ ⌊w/Q⌋ ≤ S/Q < K + 1
  }
  if (const std::uint64_t extra_each = left / positive; extra_each > 0) {
    for (std::size_t i = 0; i < weights.size(); ++i)
      if (weights[i] > 0) out[i] += extra_each;
  }
  add_to_largest<Uint128>(keys, left % positive, out);
}

}  // namespace stakemine::stake
