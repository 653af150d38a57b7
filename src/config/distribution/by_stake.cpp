// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "config/distributions.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace stakemine::config {

const ObjectDescription& ByStake::Options::description() {
  static const auto described =
      Description<Options>("by_stake",
                           "value · (stake / at_stake)^exponent · exp(N(0, sigma²)), with the owner's own stake at the "
                           "start. An owner's identities share the result equally.")
          .field("value", &Options::value, "The value for an owner with the stake at_stake.",
                 {.dimension = Dimension::inherited, .required = true})
          .field("at_stake", &Options::at_stake, "The stake that gets this value, in tokens.", {.range = above(0)})
          .field("exponent", &Options::exponent, "1: in proportion to stake. 0: independent of stake.",
                 {.range = at_least(0)})
          .field("sigma", &Options::sigma, "Scatter between owners: the standard deviation of the logarithm.",
                 {.range = at_least(0)})
          .field("minimum", &Options::minimum,
                 "Smallest value of an owner. A speed or bandwidth of 0 is refused, so set this if a stake may be 0.",
                 {.dimension = Dimension::inherited, .range = at_least(0)});
  return described;
}

const ByStake::Options* ByStake::options_of(const Quantity& quantity) {
  return quantity.is_constant() ? nullptr : quantity.distribution().options_as<Options>();
}

double ByStake::sample_at(double stake, KeyedRandom& random) const {
  // Each factor stays finite, since infinity times 0 is not a number.
  const auto finite = [](double number) { return std::min(number, std::numeric_limits<double>::max()); };
  const double ratio = stake / options_.at_stake;
  double value = finite(options_.value * finite(options_.exponent == 1 ? ratio : std::pow(ratio, options_.exponent)));
  if (options_.sigma > 0) value = finite(value * finite(std::exp(options_.sigma * random.normal())));
  return std::max(value, options_.minimum);
}

}  // namespace stakemine::config
