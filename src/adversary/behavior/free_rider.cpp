// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"

#include "adversary/behavior/behaviors.hpp"

#include <algorithm>

namespace stakemine::adversary {

std::span<const std::pair<std::string_view, FreeRide>> enum_names(FreeRide) {
  static constexpr std::pair<std::string_view, FreeRide> kNames[] = {
      {"zeros", FreeRide::zeros}, {"last_update", FreeRide::last_update}, {"noise", FreeRide::noise}};
  return kNames;
}

const config::ObjectDescription& FreeRider::Options::description() {
  static const auto described =
      config::Description<Options>("free_rider", "Sends an update without having computed one.")
          .field("sends", &Options::sends, "Zeros, the last round's aggregate, or noise.")
          .field("sigma", &Options::sigma,
                 "Standard deviation of the noise. Default: 0.001 if \"sends\" is \"noise\", otherwise no noise.",
                 {.range = config::above(0)})
          .check([](const Options& options, const config::ReportError& report_error) {
            if (options.sends == FreeRide::zeros && options.sigma)
              report_error("sigma", "has no effect if \"sends\" is \"zeros\"; remove it or change \"sends\"");
          });
  return described;
}

void FreeRider::do_forge(const HonestView& honest, Sender& sender, std::span<double> update) const {
  constexpr double kDefaultSigma = 1e-3;
  std::ranges::fill(update, 0.0);
  if (options_.sends == FreeRide::zeros) return;
  if (options_.sends == FreeRide::last_update) std::ranges::copy(honest.last_aggregate(), update.begin());
  const double sigma = options_.sigma.value_or(options_.sends == FreeRide::noise ? kDefaultSigma : 0);
  if (sigma > 0)
    for (double& entry : update) entry += sigma * sender.random.normal();
}

}  // namespace stakemine::adversary
