// SPDX-License-Identifier: Apache-2.0
#include "stakemine/experiment/identity_config.hpp"

#include "stakemine/config/description.hpp"

namespace stakemine::experiment {

const config::ObjectDescription& IdentityConfig::description() {
  static const auto described =
      config::Description<IdentityConfig>("identity", "Cost and minimum stake of an identity.")
          .field("registration_cost", &IdentityConfig::registration_cost,
                 "Tokens that are burned for each identity before the run, and for each new one during the run "
                 "(\"whitewash\"). An identity with less loses its stake and gets no work under any weighting. The "
                 "tokens are taken from the identity's balance first, and then from its own stake. Effect: An owner "
                 "that splits into k identities pays this cost k − 1 more times, regardless of its stake (Douceur "
                 "2002). No other cost is modelled.",
                 {.range = config::at_least(0)})
          .field("minimum_stake", &IdentityConfig::minimum_stake,
                 "In tokens. An identity with less, after the registration cost and including delegated stake, gets no "
                 "work under any weighting, also if it loses stake during the run. It gets work again when its stake "
                 "returns to the minimum. But an identity that is below the minimum at the start loses its stake to "
                 "the treasury. Effect: An owner can have at most (stake / minimum) identities, but the minimum also "
                 "excludes small miners. Ethereum's minimum is 32 ETH.",
                 {.range = config::at_least(0)});
  return described;
}

}  // namespace stakemine::experiment
