// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/consensus/rater.hpp"

namespace stakemine::consensus {

const config::ObjectDescription& LateRater::Options::description() {
  static const auto described = config::Description<Options>("late", "Honest, but its ratings and votes are late.")
                                    .field("delay", &Options::delay_s, "Additional delay of its ratings and votes.",
                                           {.dimension = config::Dimension::duration,
                                            .range = config::above(0),
                                            .relief = config::falls("late validators")});
  return described;
}

}  // namespace stakemine::consensus
