// SPDX-License-Identifier: Apache-2.0
#include "stakemine/config/description.hpp"
#include "stakemine/core/assert.hpp"
#include "stakemine/stake/weighting.hpp"

#include "stake/weighting/capped_share.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

namespace stakemine::stake {

const config::ObjectDescription& CollateralWeighting::Options::description() {
  static const auto described =
      config::Description<Options>("collateral_weighting", "The capacity of a miner, as far as its stake backs it.")
          .field("base", &Options::base, "Share of the capacity that counts without any stake.",
                 {.dimension = config::Dimension::share, .range = config::between(0, 1)})
          .field("stake_per_capacity", &Options::stake_per_capacity,
                 "Tokens of stake that back one unit of the remaining capacity.", {.range = config::above(0)})
          .field("maximum_share", &Options::maximum_share,
                 "Weights are cut until none exceeds this share of their total after the cut. If that is impossible, "
                 "all positive weights become equal.",
                 {.dimension = config::Dimension::share, .range = {.minimum = 0, .maximum = 1, .open_minimum = true}});
  return described;
}

void CollateralWeighting::do_weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights) const {
  do_weigh_miners({.stakes = stakes}, weights);
}

void CollateralWeighting::do_weigh_miners(const WeightingInput& miners, std::span<std::uint64_t> weights) const {
  if (!miners.capacities.empty()) STAKEMINE_ASSERT(miners.capacities.size() == weights.size(), "one capacity each");
  const double units_per_token = std::pow(10.0, miners.decimals);
  std::vector<double> backed(weights.size());
  for (std::size_t miner = 0; miner < backed.size(); ++miner) {
    if (!miners.excluded.empty() && miners.excluded[miner] != 0) continue;
    const double capacity = miners.capacities.empty() ? 1 : miners.capacities[miner];
    const double tokens = static_cast<double>(miners.stakes[miner]) / units_per_token;
    backed[miner] = std::min(capacity, options_.base * capacity + tokens / options_.stake_per_capacity);
  }
  cap_shares(backed, options_.maximum_share);
  round_weights(backed, weights);
}

}  // namespace stakemine::stake
