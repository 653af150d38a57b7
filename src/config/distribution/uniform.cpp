// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "config/distributions.hpp"

namespace stakemine::config {

const ObjectDescription& Uniform::Options::description() {
  static const auto described =
      Description<Options>("uniform", "Uniform in [minimum, maximum).")
          .field("minimum", &Options::minimum, "Smallest value.", {.dimension = Dimension::inherited, .required = true})
          .field("maximum", &Options::maximum, "Upper bound of the values.",
                 {.dimension = Dimension::inherited, .required = true})
          .check([](const Options& options, const ReportError& report_error) {
            if (options.maximum < options.minimum)
              report_error("maximum", "is below minimum; expected at least minimum");
          });
  return described;
}

double Uniform::do_sample(std::uint64_t, KeyedRandom& random) const {
  return options_.minimum + (options_.maximum - options_.minimum) * random.uniform();
}

}  // namespace stakemine::config
