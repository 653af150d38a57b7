// SPDX-License-Identifier: Apache-2.0
// The run multiplies these weights by the speeds, which only it knows.
#include "stakemine/stake/weighting.hpp"

namespace stakemine::stake {

void NominalSpeedWeighting::do_weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights) const {
  EqualWeighting{}.weigh(stakes, weights);
}

void MeasuredSpeedWeighting::do_weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights) const {
  EqualWeighting{}.weigh(stakes, weights);
}

}  // namespace stakemine::stake
