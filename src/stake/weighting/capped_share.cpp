// SPDX-License-Identifier: Apache-2.0
#include "stake/weighting/capped_share.hpp"

#include "stakemine/config/description.hpp"
#include "stakemine/core/running_sum.hpp"

#include "core/tree_sum.hpp"

#include <algorithm>
#include <vector>

namespace stakemine::stake {
namespace {

// Returns the largest limit L with L ≤ share · Σ min(w, L), or the smallest positive weight if there is none.
//
// If the k largest weights are cut and the others add up to R, then L = share · R / (1 − k · share). A weight w stays
// whole if the limit w is legal. That holds for all weights up to some size, so they are tried from the smallest on.
double limit_of_weights(std::vector<double> weights, double share) {
  std::erase(weights, 0.0);
  std::ranges::sort(weights);
  RunningSum whole;
  for (std::size_t index = 0; index < weights.size(); ++index) {
    const double share_of_cut = share * static_cast<double>(weights.size() - index);
    const double weight = weights[index], allowed = share * whole.value();
    if (weight * (1 - share_of_cut) > allowed) return index == 0 ? weight : allowed / (1 - share_of_cut);
    whole.add(weight);
  }
  return weights.back();
}

}  // namespace

void cap_shares(std::span<double> weights, double maximum_share) {
  if (weights.empty() || std::ranges::max(weights) <= maximum_share * tree_sum(weights)) return;
  const double limit = limit_of_weights({weights.begin(), weights.end()}, maximum_share);
  for (double& weight : weights) weight = std::min(weight, limit);
}

const config::ObjectDescription& CappedShareWeighting::Options::description() {
  static const auto described =
      config::Description<Options>("capped_share_weighting", "The stake, cut until no miner exceeds a share.")
          .field("maximum_share", &Options::maximum_share,
                 "No miner gets more than this share of the weights. If the miners are too few for that, all that "
                 "have stake get the same weight.",
                 {.dimension = config::Dimension::share, .range = {.minimum = 0, .maximum = 1, .open_minimum = true}});
  return described;
}

void CappedShareWeighting::cap_again(std::span<std::uint64_t> weights) const {
  std::vector<double> changed(weights.size());
  std::ranges::transform(weights, changed.begin(), [](std::uint64_t weight) { return static_cast<double>(weight); });
  cap_shares(changed, options_.maximum_share);
  round_weights(changed, weights);
}

void CappedShareWeighting::do_weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights) const {
  do_weigh_miners({.stakes = stakes}, weights);
}

void CappedShareWeighting::do_weigh_miners(const WeightingInput& miners, std::span<std::uint64_t> weights) const {
  std::vector<double> stakes(weights.size());
  for (std::size_t miner = 0; miner < stakes.size(); ++miner)
    if (miners.excluded.empty() || miners.excluded[miner] == 0)
      stakes[miner] = static_cast<double>(miners.stakes[miner]);
  cap_shares(stakes, options_.maximum_share);
  round_weights(stakes, weights);
}

}  // namespace stakemine::stake
