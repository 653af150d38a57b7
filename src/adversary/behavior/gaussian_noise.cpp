// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "adversary/behavior/behaviors.hpp"

namespace stakemine::adversary {

const config::ObjectDescription& GaussianNoise::Options::description() {
  static const auto described =
      config::Description<Options>("gaussian_noise", "Sends normally distributed noise.")
          .field("sigma", &Options::sigma, "Standard deviation of each entry.", {.range = config::above(0)});
  return described;
}

void GaussianNoise::do_forge(const HonestView&, Sender& sender, std::span<double> update) const {
  for (double& entry : update) entry = options_.sigma * sender.random.normal();
}

}  // namespace stakemine::adversary
