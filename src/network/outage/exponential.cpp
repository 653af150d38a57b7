// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "network/renewal.hpp"

namespace stakemine::network {

const config::ObjectDescription& ExponentialOutages::Options::description() {
  using config::Dimension;
  static const auto described =
      config::Description<Options>("exponential",
                                   "Alternates between up and down, for exponentially distributed times.")
          .field("up", &Options::up_s, "Mean uptime.",
                 {.dimension = Dimension::duration, .range = config::at_least(kLeastMean_s), .required = true})
          .field("down", &Options::down_s, "Mean downtime.",
                 {.dimension = Dimension::duration, .range = config::at_least(kLeastMean_s), .required = true})
          .field("start", &Options::start, kOutageStartText);
  return described;
}

Outage ExponentialOutages::do_next(const OutageKey& key, std::uint64_t index, VirtualTime up_since) const {
  KeyedRandom random = outage_random(key, index);
  const double up_s = options_.up_s * random.exponential();
  const double down_s = options_.down_s * random.exponential();
  // The distribution has no memory, so the rest of an uptime or downtime is distributed like a whole one.
  if (begins_in_steady_state(options_.start, index) && draw_is_down(options_.up_s, options_.down_s, random))
    return outage_under_way(up_since, down_s);
  return outage_after(up_since, up_s, down_s);
}

}  // namespace stakemine::network
