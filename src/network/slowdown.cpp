// SPDX-License-Identifier: Apache-2.0
#include "stakemine/network/slowdown.hpp"

#include "stakemine/core/assert.hpp"

#include "config/member_calls.hpp"
#include "network/slowdowns.hpp"

#include <cmath>

namespace stakemine::network {

const config::Family<Slowdown>& Slowdown::family() {
  using config::member;
  static const config::Family<Slowdown> all{
      "slowdown",
      "Random factor on a miner's computing time, drawn in each round.",
      {
          member<NoSlowdown, Slowdown>("none", "Always 1: the nominal speed.", "—"),
          member<ShareOfRounds, Slowdown>("share_of_rounds", "A fixed factor in a random share of the rounds.", "—"),
          member<ExponentialSlowdown, Slowdown>("exponential", "One plus an exponentially distributed number.",
                                                "Lee et al. 2018, doi:10.1109/TIT.2017.2736066"),
          member<LognormalSlowdown, Slowdown>("lognormal", "Lognormal distribution with median 1.",
                                              "Box and Muller 1958, doi:10.1214/aoms/1177706645"),
      }};
  return all;
}

double Slowdown::factor(KeyedRandom& random) const {
  const double factor = config::call_member(*this, [&] { return do_factor(random); });
  if (!(factor > 0 && std::isfinite(factor)))
    config::refuse_result(*this, "gave the factor {}; expected a finite number above 0", factor);
  return factor;
}

}  // namespace stakemine::network
