// SPDX-License-Identifier: Apache-2.0
#include "protocol/exchange/masked_sum.hpp"

#include "stakemine/core/tree_sum.hpp"
#include "stakemine/privacy/fixed_point.hpp"
#include "stakemine/privacy/secure_sum.hpp"

#include <algorithm>
#include <cmath>
#include <optional>

namespace stakemine::protocol {
namespace {

/// The integers of a round: the finest that fit into 32 or 64 bits, or those of a coarse grid that all miners share.
class SumIntegers {
 public:
  /// \param noise the standard deviation of a miner's share.
  SumIntegers(const RunParts& parts, const RoundState& round, double noise) : sum_bits_(parts.setup.privacy->sum_bits) {
    constexpr double kDeviationsOfSum = 12, kDeviationsOfShare = 6;
    double of_sum = kDeviationsOfSum * noise * std::sqrt(static_cast<double>(round.plan.size())), of_one = 0;
    for (std::size_t update = 0; update < round.plan.size(); ++update) {
      const double term = largest_term(parts, round, update);
      of_sum += term;
      of_one = std::max(of_one, term + kDeviationsOfShare * noise);
    }
    if (const unsigned bits = parts.setup.privacy->grid_bits; bits > 0) {
      levels_ = std::ldexp(1.0, static_cast<int>(bits) - 1) - 1;
      grid_step_ = of_one > 0 ? of_one / levels_ : 1;
      return;
    }
    const bool is_wide = parts.workload.update_message_bytes() / parts.workload.update_size() >= sizeof(std::uint64_t);
    fine_.emplace(of_sum, round.plan.size(), is_wide ? 64U : 32U);
  }

  /// The grid rounds up or down at random, so that small numbers keep their mean.
  [[nodiscard]] std::uint64_t encode(double number, KeyedRandom& random) const {
    if (fine_) return fine_->encode(number);
    const double level = std::floor(number / grid_step_ + random.uniform());
    return static_cast<std::uint64_t>(std::llround(std::isnan(level) ? levels_ : std::clamp(level, -levels_, levels_)));
  }
  /// Masks hide that a dishonest miner leaves the range.
  [[nodiscard]] std::uint64_t encode_without_limit(double number) const {
    return fine_ ? fine_->encode(number) : privacy::FixedPoint{0, 0, 64}.encode(number / grid_step_);
  }
  [[nodiscard]] double decode(std::uint64_t sum) const {
    return fine_ ? fine_->decode(sum) : static_cast<double>(privacy::signed_sum(sum, sum_bits_)) * grid_step_;
  }
  [[nodiscard]] double grid_step() const { return grid_step_; }

 private:
  // The clip does not limit the result of local steps. That has its noise already, so its size reveals nothing more.
  static double largest_term(const RunParts& parts, const RoundState& round, std::size_t update) {
    if (!parts.setup.privacy->has_private_steps)
      return parts.differential_privacy->largest_term(round.plan.miner[update]);
    double largest = 0;
    for (const double number : round.updates.row(update))
      if (std::isfinite(number)) largest = std::max(largest, std::abs(number));
    return round.plan.weight[update] * largest;
  }

  unsigned sum_bits_;
  std::optional<privacy::FixedPoint> fine_;
  double levels_ = 0, grid_step_ = 0;
};

}  // namespace

MaskedSum add_masked_updates(RunParts& parts, RoundState& round, std::uint64_t noise_shares,
                             const BlockRunner& runner) {
  DifferentialPrivacy& protection = parts.differential_privacy.value();
  protection.read_weights();
  std::optional<Releases::SumNoise> shares;
  if (parts.setup.privacy->has_private_steps) {
    for (const MinerIndex miner : round.plan.miner) protection.releases().reveal_update(miner);
  } else if (protection.config().noise_by == privacy::NoiseBy::miners) {
    shares = protection.releases().make_sum(round.plan.miner);
  }
  MaskedSum result;
  const double weight = tree_sum(round.plan.weight);
  if (weight == 0) {
    result.mean.refusal = "the total weight of the updates is 0";
    return result;
  }
  const double noise = shares ? protection.noise() / std::sqrt(static_cast<double>(noise_shares)) : 0;
  const auto is_honest = [&](MinerIndex miner) { return parts.population.behavior(miner).is_honest(); };
  const SumIntegers integers{parts, round, noise};
  if (noise > 0) {
    const auto added = static_cast<std::uint64_t>(std::ranges::count_if(round.plan.miner, is_honest));
    protection.count_noise_shares(round.plan.miner, added, noise_shares);
    result.grid_step_per_noise = integers.grid_step() / noise;
  }
  const auto add = [&](std::size_t update, std::span<const double> values, std::span<std::uint64_t> sum) {
    const MinerIndex miner = round.plan.miner[update];
    const bool follows_rules = is_honest(miner);
    KeyedRandom rounding{parts.setup.seed, Purpose::aggregation_ring, miner + 1U, round.number};
    std::optional<KeyedRandom> random;
    if (noise > 0 && follows_rules) random = shares->of_miner(miner);
    for (std::size_t i = 0; i < values.size(); ++i) {
      const double term = round.plan.weight[update] * values[i] + (random ? noise * random->normal() : 0);
      sum[i] += follows_rules ? integers.encode(term, rounding) : integers.encode_without_limit(term);
    }
  };
  for (const std::uint64_t sum : round.updates.sum_integers(round.plan, runner, add))
    result.mean.result.push_back(integers.decode(sum) / weight);
  parts.workload.observe(round.plan.shards, result.mean.result);
  return result;
}

}  // namespace stakemine::protocol
