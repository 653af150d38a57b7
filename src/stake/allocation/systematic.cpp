// SPDX-License-Identifier: Apache-2.0
#include "stake/allocation/apportionment_rules.hpp"
#include "stake/wide.hpp"

#include <algorithm>
#include <array>

namespace stakemine::stake {
namespace {

// Replaces the weights by the numbers of seats, and returns the new carry.
template <class Word>
Word divide_all(const ProductDivider divider, Word carry, std::span<std::uint64_t> weights) {
  for (std::uint64_t& weight : weights) {
    const auto [quotient, remainder] = divider.divide(weight, carry);
    weight = quotient;
    carry = remainder;
  }
  return carry;
}

template <class Word>
void divide_in_order(const ProductDivider divider, Word carry, const Draw& draw, std::span<std::uint64_t> out) {
  if (draw.order.empty()) divide_all(divider, carry, out);
  // A random order misses the caches at each step. The misses overlap in loops that do nothing else.
  std::array<std::uint64_t, 256> block{};
  for (std::size_t first = 0; first < draw.order.size(); first += block.size()) {
    const auto steps = draw.order.subspan(first, std::min(block.size(), draw.order.size() - first));
    for (std::size_t i = 0; i < steps.size(); ++i) block[i] = out[steps[i]];
    carry = divide_all(divider, carry, std::span{block}.first(steps.size()));
    for (std::size_t i = 0; i < steps.size(); ++i) out[steps[i]] = block[i];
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
