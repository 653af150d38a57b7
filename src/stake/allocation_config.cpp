// SPDX-License-Identifier: Apache-2.0
#include "stakemine/stake/allocation_config.hpp"

#include "stakemine/config/description.hpp"

namespace stakemine::stake {

std::span<const std::pair<std::string_view, SpeedSource>> enum_names(SpeedSource) {
  static constexpr std::pair<std::string_view, SpeedSource> kNames[] = {
      {"none", SpeedSource::none}, {"nominal", SpeedSource::nominal}, {"measured", SpeedSource::measured}};
  return kNames;
}

const config::ObjectDescription& AllocationConfig::description() {
  static const auto described =
      config::Description<AllocationConfig>("allocation", "How shards are divided among the miners.")
          .choice(&AllocationConfig::rule)
          .field("weighting", &AllocationConfig::weighting, "How stakes become the weights that the rule uses.",
                 {.relief =
                      config::becomes("equal", "unequal stake", "Equal work rewards miners that split their stake.")})
          .field("speed", &AllocationConfig::speed,
                 "Multiplies the weights. nominal: by speed · cores · (1 − background). measured: by the shards per "
                 "second of a miner's latest work, without the time that an assignment of any size takes.",
                 {.relief = config::becomes("nominal", "unequal speeds",
                                            "Faster miners then get more work, and the coordinator must know their "
                                            "speeds.")});
  return described;
}

}  // namespace stakemine::stake
