// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "adversary/behavior/behaviors.hpp"
#include "adversary/directions.hpp"

namespace stakemine::adversary {

const config::ObjectDescription& InnerProduct::Options::description() {
  static const auto described =
      config::Description<Options>("inner_product", "The strength of the attack.")
          .field("scale", &Options::scale, "The honest mean is multiplied by minus this.",
                 {.range = config::at_least(0)})
          .field("knowledge", &Options::knowledge,
                 "Updates that the attackers know: those of all honest miners, or only their own.");
  return described;
}

void InnerProduct::do_forge(const HonestView& honest, Sender&, std::span<double> update) const {
  against_mean(honest, update).at(options_.scale, update);
}

}  // namespace stakemine::adversary
