// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "config/distributions.hpp"

#include <algorithm>
#include <limits>

namespace stakemine::config {

const ObjectDescription& Normal::Options::description() {
  static const auto described =
      Description<Options>("normal", "N(mean, sigma²), truncated to values above 0.")
          .field(
              "mean", &Options::mean,
              "Mean before truncation; above 0. For a model's initial, 0 or less is legal, and nothing is truncated.",
              {.dimension = Dimension::inherited, .required = true})
          .field("sigma", &Options::sigma, "Standard deviation before truncation; at least 0.",
                 {.dimension = Dimension::inherited, .required = true})
          .check([](const Options& options, const ReportError& report_error) {
            if (!(options.mean > 0)) report_error("mean", "is not above 0; expected a value above 0");
            if (!(options.sigma >= 0)) report_error("sigma", "is below 0; expected at least 0");
          });
  return described;
}

double Normal::do_sample(std::uint64_t, KeyedRandom& random) const {
  constexpr double kLargest = std::numeric_limits<double>::max();
  // Only the first parameters of a model may have such a mean. They are not truncated.
  if (options_.mean <= 0) return std::clamp(options_.mean + options_.sigma * random.normal(), -kLargest, kLargest);
  // The mean is above 0, so at least half of the draws are accepted.
  for (;;) {
    const double value = options_.mean + options_.sigma * random.normal();
    if (value > 0) return std::min(value, kLargest);
  }
}

}  // namespace stakemine::config
