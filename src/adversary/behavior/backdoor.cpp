// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "adversary/behavior/behaviors.hpp"

namespace stakemine::adversary {

const config::ObjectDescription& Backdoor::Options::description() {
  static const auto described =
      config::Description<Options>("backdoor", "The pattern, and the class that the model should predict for it.")
          .field("features", &Options::features, "Indices of the pattern's features, from 0.")
          .field("value", &Options::value, "Value of these features, after preprocessing.")
          .field("target", &Options::target,
                 "Index of the class that the model should predict, in sorted order, from 0.")
          .field("share", &Options::share, "Share of the attackers' rows that get the pattern and the class.",
                 {.dimension = config::Dimension::share, .range = {.minimum = 0, .maximum = 1, .open_minimum = true}})
          .field("scale", &Options::scale, "Factor by which the update is multiplied.", {.range = config::above(0)})
          .check([](const Options& options, const config::ReportError& report_error) {
            if (options.features.empty()) report_error("features", "is empty; expected at least one feature");
          });
  return described;
}

void Backdoor::do_forge(const HonestView&, Sender&, std::span<double> update) const {
  for (double& entry : update) entry *= scale_;
}

}  // namespace stakemine::adversary
