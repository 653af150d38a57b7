// SPDX-License-Identifier: Apache-2.0
#include "adversary/behavior/behaviors.hpp"
#include "adversary/directions.hpp"
#include "adversary/strength_search.hpp"

namespace stakemine::adversary {

void OptimalSmallDeviation::do_forge(const HonestView& honest, Sender&, std::span<double> update) const {
  const Direction direction = by_deviations(honest, update);
  direction.at(find_strength(options_, direction, honest), update);
}

}  // namespace stakemine::adversary
