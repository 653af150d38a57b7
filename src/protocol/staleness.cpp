// SPDX-License-Identifier: Apache-2.0
#include "stakemine/protocol/staleness.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/assert.hpp"

#include "config/member_calls.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::protocol {

const config::Family<Staleness>& Staleness::family() {
  using config::member;
  constexpr const char* kSource = "Xie, Koyejo, Gupta 2019, arXiv:1903.03934";
  static const config::Family<Staleness> all{
      "staleness",
      "Weight of an update that was computed on an outdated model. The staleness is the number of rounds that have "
      "finished since then.",
      {
          member<ConstantStaleness, Staleness>("constant", "Always 1.", kSource),
          member<PolynomialStaleness, Staleness>("polynomial", "(staleness + 1)^-a.", kSource),
          member<HingeStaleness, Staleness>("hinge", "1 up to a staleness b, then 1 / (a (staleness - b) + 1).",
                                            kSource),
      }};
  return all;
}

double Staleness::weight(std::uint64_t rounds_behind) const {
  const double weight = config::call_member(*this, [&] { return do_weight(static_cast<double>(rounds_behind)); });
  if (!(weight > 0 && weight <= 1))
    config::refuse_result(*this, "gave the weight {} at a staleness of {}; expected above 0 and at most 1", weight,
                          rounds_behind);
  return weight;
}

const config::ObjectDescription& PolynomialStaleness::Options::description() {
  static const auto described =
      config::Description<Options>("polynomial", "(staleness + 1)^-a.")
          .field("a", &Options::a, "The exponent.", {.range = {.minimum = 0, .maximum = 100, .open_minimum = true}});
  return described;
}

double PolynomialStaleness::do_weight(double rounds_behind) const {
  // The lower limit keeps the weight above 0 for any staleness.
  return std::max(std::pow(rounds_behind + 1, -options_.a), 1e-300);
}

const config::ObjectDescription& HingeStaleness::Options::description() {
  static const auto described =
      config::Description<Options>("hinge", "1 up to a staleness b, then 1 / (a (staleness - b) + 1).")
          .field("a", &Options::a, "How fast the weight decreases beyond b.",
                 {.range = {.minimum = 0, .maximum = 1e9, .open_minimum = true}})
          .field("b", &Options::b, "Largest staleness with weight 1.", {.range = config::between(0, 1e12)});
  return described;
}

double HingeStaleness::do_weight(double rounds_behind) const {
  return rounds_behind <= options_.b ? 1 : 1 / (options_.a * (rounds_behind - options_.b) + 1);
}

}  // namespace stakemine::protocol
