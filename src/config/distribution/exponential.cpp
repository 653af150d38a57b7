// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "config/distributions.hpp"

#include <algorithm>
#include <limits>

namespace stakemine::config {

const ObjectDescription& Exponential::Options::description() {
  static const auto described =
      Description<Options>("exponential", "Exponential distribution with the given mean.")
          .field("mean", &Options::mean, "Mean value.", {.dimension = Dimension::inherited, .required = true});
  return described;
}

double Exponential::do_sample(std::uint64_t, KeyedRandom& random) const {
  return std::min(options_.mean * random.exponential(), std::numeric_limits<double>::max());
}

}  // namespace stakemine::config
