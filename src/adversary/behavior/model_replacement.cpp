// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "adversary/behavior/behaviors.hpp"

namespace stakemine::adversary {

const config::ObjectDescription& ModelReplacement::Options::description() {
  static const auto described =
      config::Description<Options>("model_replacement", "The strength of the attack.")
          .field("scale", &Options::scale,
                 "Factor of its own update. With total weight / own weight, the mean becomes the attacker's update.",
                 {.range = config::above(0)});
  return described;
}

void ModelReplacement::do_forge(const HonestView&, Sender&, std::span<double> update) const {
  for (double& entry : update) entry *= options_.scale;
}

}  // namespace stakemine::adversary
