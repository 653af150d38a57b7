// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "core/gamma_variate.hpp"
#include "network/renewal.hpp"

#include <cmath>

namespace stakemine::network {
namespace {

// Draws what is left of a Weibull time with scale 1 at a random moment (the residual time). Its density is proportional
// to exp(−t^k), so t^k has the distribution Gamma(1/k).
double draw_residual_time(double shape, KeyedRandom& random) {
  return std::exp(log_gamma_variate(1 / shape, random) / shape);
}

}  // namespace

const config::ObjectDescription& WeibullOutages::Options::description() {
  using config::Dimension;
  static const auto described =
      config::Description<Options>("weibull", "Alternates between up and down, for Weibull distributed times.")
          .field("up", &Options::up_s, "Mean uptime.",
                 {.dimension = Dimension::duration, .range = config::at_least(kLeastMean_s), .required = true})
          .field("down", &Options::down_s, "Mean downtime.",
                 {.dimension = Dimension::duration, .range = config::at_least(kLeastMean_s), .required = true})
          .field("up_shape", &Options::up_shape,
                 "Shape k of the uptimes. 1: exponential; below 1: a long uptime makes a failure less likely.",
                 {.range = config::between(0.1, 10)})
          .field("down_shape", &Options::down_shape, "Shape of the downtimes.", {.range = config::between(0.1, 10)})
          .field("start", &Options::start, kOutageStartText);
  return described;
}

WeibullOutages::WeibullOutages(const Options& options)
    : options_(options),
      up_scale_s_(options.up_s / std::tgamma(1 + 1 / options.up_shape)),
      down_scale_s_(options.down_s / std::tgamma(1 + 1 / options.down_shape)) {}

Outage WeibullOutages::do_next(const OutageKey& key, std::uint64_t index, VirtualTime up_since) const {
  KeyedRandom random = outage_random(key, index);
  if (begins_in_steady_state(options_.start, index)) {
    if (draw_is_down(options_.up_s, options_.down_s, random))
      return outage_under_way(up_since, down_scale_s_ * draw_residual_time(options_.down_shape, random));
    const double rest_s = up_scale_s_ * draw_residual_time(options_.up_shape, random);
    return outage_after(up_since, rest_s, down_scale_s_ * std::pow(random.exponential(), 1 / options_.down_shape));
  }
  const double up_s = up_scale_s_ * std::pow(random.exponential(), 1 / options_.up_shape);
  return outage_after(up_since, up_s, down_scale_s_ * std::pow(random.exponential(), 1 / options_.down_shape));
}

}  // namespace stakemine::network
