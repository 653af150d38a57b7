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
                 "Multiplies the weights by a speed, as the weightings \"nominal_speed\" and \"measured_speed\" find "
                 "it. Use these if speed alone shall count.")
          .field("policy", &AllocationConfig::policy,
                 "Your own scheduler: a policy that your program has added, or a Python function. Default: none.")
          .check([](const AllocationConfig& config, const config::ReportError& report_error) {
            if (config.speed != SpeedSource::none && config.weighting.make()->speed_source() != SpeedSource::none)
              report_error("speed", "would count the speed twice, because the weighting follows it already; remove it");
          });
  return described;
}

SpeedSource AllocationConfig::speed_source() const {
  return speed != SpeedSource::none ? speed : weighting.make()->speed_source();
}

bool AllocationConfig::has_policy() const {
  return policy && *policy.info().type != *AllocationPolicy::family().info(0).type;
}

}  // namespace stakemine::stake
