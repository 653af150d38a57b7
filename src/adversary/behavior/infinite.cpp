// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "adversary/behavior/behaviors.hpp"

#include <algorithm>
#include <limits>

namespace stakemine::adversary {

const config::ObjectDescription& Infinite::Options::description() {
  static const auto described =
      config::Description<Options>("infinite", "Sends positive or negative infinity.")
          .field("scale", &Options::scale, "Factor of infinity. Only its sign matters.")
          .check([](const Options& options, const config::ReportError& report_error) {
            if (options.scale == 0) report_error("scale", "0 times infinity is not a number; expected another scale");
          });
  return described;
}

void Infinite::do_forge(const HonestView&, Sender&, std::span<double> update) const {
  std::ranges::fill(update, options_.scale * std::numeric_limits<double>::infinity());
}

}  // namespace stakemine::adversary
