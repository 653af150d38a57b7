// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "config/distributions.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace stakemine::config {

const ObjectDescription& Pareto::Options::description() {
  static const auto described =
      Description<Options>("pareto", "P(X > x) = (minimum/x)^alpha for x ≥ minimum.")
          .field("minimum", &Options::minimum, "Smallest value.", {.dimension = Dimension::inherited, .required = true})
          .field("alpha", &Options::alpha,
                 "Tail index. Smaller values are more unequal; the mean is finite only above 1.",
                 {.range = above(0), .required = true});
  return described;
}

double Pareto::do_sample(std::uint64_t, KeyedRandom& random) const {
  // With a tail index near 0, draws can exceed the range of double; they are limited to its largest value.
  return std::min(options_.minimum * std::pow(random.uniform_open(), -1.0 / options_.alpha),
                  std::numeric_limits<double>::max());
}

}  // namespace stakemine::config
