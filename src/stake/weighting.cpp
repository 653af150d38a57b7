// SPDX-License-Identifier: Apache-2.0
#include "stakemine/stake/weighting.hpp"

#include "stakemine/core/assert.hpp"

#include "config/member_calls.hpp"
#include "stake/weighting/capped_share.hpp"

#include <algorithm>
#include <cmath>
#include <stdexcept>

namespace stakemine::stake {

void round_weights(std::span<const double> values, std::span<std::uint64_t> weights) {
  constexpr int kBits = 53;
  if (values.size() != weights.size())  // A user's weighting may call this.
    throw std::invalid_argument(
        fmt::format("round_weights got {} values for {} weights", values.size(), weights.size()));
  int exponent = 0;
  if (!values.empty()) (void)std::frexp(*std::max_element(values.begin(), values.end()), &exponent);
  std::transform(values.begin(), values.end(), weights.begin(), [&](double value) -> std::uint64_t {
    if (value == 0) return 0;
    return static_cast<std::uint64_t>(std::max<long long>(1, std::llround(std::ldexp(value, kBits - exponent))));
  });
}

void Weighting::weigh(std::span<const std::uint64_t> stakes, std::span<std::uint64_t> weights,
                      std::span<const std::uint8_t> excluded) const {
  weigh_miners({.stakes = stakes, .excluded = excluded}, weights);
}

void Weighting::weigh_miners(const WeightingInput& miners, std::span<std::uint64_t> weights) const {
  STAKEMINE_ASSERT(miners.stakes.size() == weights.size(), "one weight for each stake");
  config::call_member(*this, [&] { do_weigh_miners(miners, weights); });
  for (std::size_t miner = 0; miner < miners.excluded.size(); ++miner)
    if (miners.excluded[miner] != 0) weights[miner] = 0;
}

const config::Family<Weighting>& Weighting::family() {
  using config::member;
  static const config::Family<Weighting> all{
      "weighting",
      "How stakes become the weights by which shards are allocated. In the formulas, s is a miner's stake including "
      "delegated stake, and S is the sum of all stakes.",
      {
          member<StakeWeighting, Weighting>("stake",
                                            "The stake itself: splitting it gains nothing. Strength: It prevents gains "
                                            "from splitting stakes and from pooling them; no other weighting prevents "
                                            "both. Weakness: The work is concentrated on a few large miners.",
                                            "proof of stake"),
          member<PowerWeighting, Weighting>(
              "power",
              "A power of the stake; exponents below 1 favour small stakes. With the `exponent` p, the weight is "
              "(s/s_max)^p, rounded to a multiple of 2^-52, and at least 2^-52. Strength: With p < 1, a few miners no "
              "longer do all work, and rounds get shorter. Weakness: If a stake is split, k equal parts together get "
              "k^(1−p) times its weight. With p > 1, pooling gains.",
              "quadratic voting: Posner and Weyl 2015"),
          member<CappedWeighting, Weighting>(
              "capped",
              "The stake, limited to a share of the total stake. The weight is min(s, max(1, ⌊m·S⌋)), where m is "
              "`maximum_share`. Strength: It limits one identity above the cap. Weakness: The cut lowers the total, so "
              "a miner's share of the work can exceed m. It does not limit several identities below the cap.",
              "Brünjes et al. 2020, Reward sharing schemes for stake pools"),
          member<CappedShareWeighting, Weighting>(
              "capped_share",
              "The stake, cut until no miner has more than `maximum_share` of all weights. The weight is min(s, L), "
              "with the largest limit L that achieves this. Strength: It keeps one identity's share of the allocation "
              "at or below the cap. Weakness: It does not limit several identities below the cap, or the work that a "
              "fast miner takes over from others.",
              "capped stock indices"),
          member<EqualWeighting, Weighting>("equal",
                                            "The same weight for every miner, whatever its stake. Even a miner without "
                                            "stake has the weight 1. Strength: Wealth has no influence. Weakness: "
                                            "Sybils gain, unless identities need approval or cost something.",
                                            "one identity, one vote"),
          member<CollateralWeighting, Weighting>(
              "collateral",
              "The miner's capacity, as far as its stake backs it. The weight is min(c, `base` · c + "
              "s/`stake_per_capacity`), with s in tokens. Here c is the group's `capacity`: the computing power that "
              "an owner has proven. Strength: It limits computing power that no stake backs. Weakness: An owner can "
              "split into identities that each stay below the cap `maximum_share`.",
              "Gonka 2025, docs/tokenomics.md"),
          member<NominalSpeedWeighting, Weighting>(
              "nominal_speed",
              "The miner's speed in the config, whatever its stake. Strength: Machines that are slow for their stake "
              "get less work. Weakness: Miners can overstate their speed.",
              "weighted static scheduling"),
          member<MeasuredSpeedWeighting, Weighting>(
              "measured_speed",
              "The speed of the miner's latest work, whatever its stake. Strength: Slow machines get less work, even "
              "if their speeds are not known in advance. Weakness: The first round is slow, because all weights are "
              "equal. A cheat that is never caught seems fast.",
              "adaptive weighted static scheduling"),
      }};
  return all;
}

}  // namespace stakemine::stake
