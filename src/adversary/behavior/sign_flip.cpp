// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "adversary/behavior/behaviors.hpp"

#include <algorithm>

namespace stakemine::adversary {

const config::ObjectDescription& SignFlip::Options::description() {
  static const auto described =
      config::Description<Options>("sign_flip", "The strength of the attack.")
          .field("scale", &Options::scale, "The honest mean is multiplied by minus this.", {.range = config::above(0)})
          .field("knowledge", &Options::knowledge,
                 "Updates that the attackers know: those of all honest miners, or only their own.");
  return described;
}

void SignFlip::do_forge(const HonestView& honest, Sender&, std::span<double> update) const {
  const std::span<const double> model = honest.empty() ? update : honest.mean();
  std::transform(model.begin(), model.end(), update.begin(), [&](double entry) { return -options_.scale * entry; });
}

}  // namespace stakemine::adversary
