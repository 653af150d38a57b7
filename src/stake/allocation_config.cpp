// SPDX-License-Identifier: Apache-2.0
#include "stakemine/stake/allocation_config.hpp"

#include "stakemine/config/description.hpp"

namespace stakemine::stake {

const config::ObjectDescription& AllocationConfig::description() {
  static const auto described =
      config::Description<AllocationConfig>("allocation", "How shards are divided among the miners.")
          .choice(&AllocationConfig::rule)
          .field("weighting", &AllocationConfig::weighting, "How stakes become the weights that the rule uses.",
                 {.relief =
                      config::becomes("equal", "unequal stake", "Equal work rewards miners that split their stake.")});
  return described;
}

}  // namespace stakemine::stake
