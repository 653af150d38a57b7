// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "adversary/behavior/behaviors.hpp"

#include <algorithm>

namespace stakemine::adversary {

const config::ObjectDescription& Copier::Options::description() {
  static const auto described =
      config::Description<Options>("copier", "Sends copies of honest updates, optionally with noise.")
          .field("sigma", &Options::sigma, "Standard deviation of the noise that is added to the copy.",
                 {.range = config::at_least(0)});
  return described;
}

void Copier::do_forge(const HonestView& honest, Sender& sender, std::span<double> update) const {
  std::ranges::fill(update, 0.0);
  if (honest.empty()) return;
  std::ranges::copy(honest.updates().row(sender.random.below(honest.updates().rows)), update.begin());
  if (options_.sigma > 0)
    for (double& entry : update) entry += options_.sigma * sender.random.normal();
}

}  // namespace stakemine::adversary
