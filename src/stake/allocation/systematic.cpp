// SPDX-License-Identifier: Apache-2.0
#include "stakemine/stake/apportionment_rules.hpp"

#include "stake/wide.hpp"

#include <algorithm>

namespace stakemine::stake {
namespace {

// Replaces the weights in `out` by the numbers of seats.
template <class Word>
void divide_in_order(const ProductDivider divider, Word carry, const Draw& draw, std::span<std::uint64_t> out) {
  const auto assign = [&](std::size_t index) {
    const auto [quotient, remainder] = divider.divide(out[index], carry);
    out[index] = quotient;
    carry = remainder;
  };
  if (draw.order.empty()) {
    for (std::size_t index = 0; index < out.size(); ++index) assign(index);
  } else {
    // A random order misses the caches at each step, so the data of a later step is fetched in advance.
    constexpr std::size_t kAhead = 32;
    const std::size_t count = draw.order.size();
    for (std::size_t step = 0; step < count; ++step) {
      const std::uint32_t later = draw.order[std::min(step + kAhead, count - 1)];
      __builtin_prefetch(&out[later], 1);
      assign(draw.order[step]);
    }
  }
}

}  // namespace

void Systematic::do_apportion(std::uint64_t seats, std::span<const std::uint64_t> weights, const Draw& draw,
                              std::span<std::uint64_t> out) const {
  // With W_i the running sum of weights, ⌊K·W_i/S + U⌋ = ⌊(K·W_i + U·S)/S⌋ = ⌊(K·W_i + ⌊U·S⌋)/S⌋, since K·W_i and S are
  // integers. So an offset of any precision becomes one integer, and a running division with carry gives each a_i.
  const Uint128 total = sum_of(weights);
  const ProductDivider divider(seats, total);
  const Uint128 carry = floor_of_share(draw.offset, total);
  std::ranges::copy(weights, out.begin());  // Each step then needs one place in memory instead of two.
  if (total > ProductDivider::kLargestDivisorOf64Bits) return divide_in_order(divider, carry, draw, out);
  divide_in_order(divider, static_cast<std::uint64_t>(carry), draw, out);
}

}  // namespace stakemine::stake
