// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "adversary/behavior/behaviors.hpp"
#include "adversary/directions.hpp"

namespace stakemine::adversary {

const config::ObjectDescription& SmallDeviation::Options::description() {
  static const auto described =
      config::Description<Options>("small_deviation", "The strength of the attack.")
          .field("scale", &Options::scale, "Number of standard deviations that are added to the honest mean.")
          .field("knowledge", &Options::knowledge,
                 "Updates that the attackers know: those of all honest miners, or only their own.");
  return described;
}

void SmallDeviation::do_forge(const HonestView& honest, Sender&, std::span<double> update) const {
  by_deviations(honest, update).at(options_.scale, update);
}

}  // namespace stakemine::adversary
