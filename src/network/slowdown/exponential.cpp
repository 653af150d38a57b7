// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "network/slowdowns.hpp"

#include <algorithm>
#include <limits>

namespace stakemine::network {

const config::ObjectDescription& ExponentialSlowdown::Options::description() {
  static const auto described =
      config::Description<Options>("exponential_slowdown", "Mean slowdown.")
          .field("mean", &Options::mean, "Mean extra computing time, relative to the nominal time.",
                 {.range = config::above(0)});
  return described;
}

double ExponentialSlowdown::do_factor(KeyedRandom& random) const {
  return std::min(1 + options_.mean * random.exponential(), std::numeric_limits<double>::max());
}

}  // namespace stakemine::network
