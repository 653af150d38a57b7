// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "network/slowdowns.hpp"

namespace stakemine::network {

const config::ObjectDescription& ShareOfRounds::Options::description() {
  static const auto described =
      config::Description<Options>("share_of_rounds", "Frequency and factor of the slowdown.")
          .field("share", &Options::share, "Share of the rounds that are slow.", {.range = config::between(0, 1)})
          .field("factor", &Options::factor, "Factor on the computing time in slow rounds.",
                 {.range = config::between(1, 1e6)});
  return described;
}

double ShareOfRounds::do_factor(KeyedRandom& random) const {
  return random.uniform() < options_.share ? options_.factor : 1;
}

}  // namespace stakemine::network
