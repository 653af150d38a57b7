// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "adversary/behavior/behaviors.hpp"

namespace stakemine::adversary {

const config::ObjectDescription& Lazy::Options::description() {
  static const auto described =
      config::Description<Options>("lazy", "Uses only a share of its data.")
          .field(
              "share", &Options::share,
              "Share of its rows that it uses in a round. At least one row is left out. The computing time shrinks in "
              "proportion.",
              {.dimension = config::Dimension::share,
               .range = {.minimum = 0, .maximum = 1, .open_minimum = true, .open_maximum = true}});
  return described;
}

}  // namespace stakemine::adversary
