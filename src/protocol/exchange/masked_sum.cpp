// SPDX-License-Identifier: Apache-2.0
#include "protocol/exchange/masked_sum.hpp"

#include "stakemine/privacy/secure_sum.hpp"

#include "core/tree_sum.hpp"
#include "privacy/fixed_point.hpp"

#include <algorithm>
#include <cmath>
#include <optional>

namespace stakemine::protocol {
namespace {

/// Converts between real numbers and the integers that a round adds up. If the config asks for a grid, an integer is
/// a *level*: a number of steps on that grid, which all miners share. Otherwise it is a fixed-point number with the
/// finest step that fits into 32 or 64 bits.
class SumIntegers {
 public:
  /// \param noise the standard deviation of a miner's share of the noise.
  SumIntegers(const RunParts& parts, const RoundState& round, double noise) : sum_bits_(parts.setup.privacy->sum_bits) {
    // Bound the absolute values of the sum, and of a single miner's term (its weighted update plus its noise). Each
    // bound has room for some standard deviations of the noise. The sum of n shares has √n times the deviation of one.
    constexpr double kDeviationsOfSum = 12;
    constexpr double kDeviationsOfShare = 6;
    double sum_bound = kDeviationsOfSum * noise * std::sqrt(static_cast<double>(round.plan.size()));
    double term_bound = 0;
    for (std::size_t update = 0; update < round.plan.size(); ++update) {
      const double term = largest_term(parts, round, update);
      sum_bound += term;
      term_bound = std::max(term_bound, term + kDeviationsOfShare * noise);
    }

    // If the config asks for a grid, choose its step so that it covers a single term. One of its bits is the sign.
    const unsigned grid_bits = parts.setup.privacy->grid_bits;
    if (grid_bits > 0) {
      max_level_ = std::ldexp(1.0, static_cast<int>(grid_bits) - 1) - 1;
      grid_step_ = term_bound > 0 ? term_bound / max_level_ : 1;
      return;
    }

    // Otherwise use fixed-point numbers that cover the sum. They have 32 bits, or 64 if an update's numbers do.
    const std::uint64_t bytes_per_number = parts.workload.update_message_bytes() / parts.workload.update_size();
    const unsigned bits = bytes_per_number >= sizeof(std::uint64_t) ? 64U : 32U;
    fixed_point_.emplace(sum_bound, round.plan.size(), bits);
  }

  /// Returns an honest miner's integer for the number.
  [[nodiscard]] std::uint64_t encode(double number, KeyedRandom& random) const {
    if (fixed_point_) return fixed_point_->encode(number);
    // Round up or down to the grid at random, so that small numbers keep their mean.
    const double level = std::floor(number / grid_step_ + random.uniform());
    const double within_grid = std::isnan(level) ? max_level_ : std::clamp(level, -max_level_, max_level_);
    return static_cast<std::uint64_t>(std::llround(within_grid));  // A negative level wraps around, as the sum does.
  }
  /// Returns a dishonest miner's integer for the number. It may lie beyond the grid, because the masks hide that.
  [[nodiscard]] std::uint64_t encode_without_limit(double number) const {
    if (fixed_point_) return fixed_point_->encode(number);  // There is no grid. Fixed point never clamps a number.
    return round_modulo_2_to_64(number / grid_step_);
  }
  [[nodiscard]] double decode(std::uint64_t sum) const {
    if (fixed_point_) return fixed_point_->decode(sum);
    return static_cast<double>(privacy::signed_sum(sum, sum_bits_)) * grid_step_;
  }
  [[nodiscard]] double grid_step() const { return grid_step_; }

 private:
  static std::uint64_t round_modulo_2_to_64(double number) {
    // If `largest` is 0, FixedPoint has the step 1 and ignores `terms`.
    const privacy::FixedPoint whole_numbers{/*largest=*/0, /*terms=*/0, /*bits=*/64};
    return whole_numbers.encode(number);
  }

  // Returns a bound on the absolute numbers of the weighted update. It follows from the key `clip`, unless the miners
  // add noise in each local step (`has_private_steps`).
  static double largest_term(const RunParts& parts, const RoundState& round, std::size_t update) {
    if (!parts.setup.privacy->has_private_steps)
      return parts.differential_privacy->largest_term(round.plan.miner[update]);

    // Find the update's largest number, because the clip does not limit the result of such steps. The update has its
    // noise already, so this number reveals nothing more.
    double largest = 0;
    for (const double number : round.updates.row(update))
      if (std::isfinite(number)) largest = std::max(largest, std::abs(number));
    return round.plan.weight[update] * largest;
  }

  unsigned sum_bits_;
  std::optional<privacy::FixedPoint> fixed_point_;  // absent with a grid
  double max_level_ = 0;                            // The grid's levels go from the negative of this to this.
  double grid_step_ = 0;
};

bool miners_share_noise(const RunParts& parts) {
  const PrivacySetup& setup = *parts.setup.privacy;
  return setup.config.clip && setup.config.noise_by == privacy::NoiseBy::miners && !setup.has_private_steps;
}

}  // namespace

void count_missing_noise(RunParts& parts, const RoundState& round, std::uint64_t noise_shares) {
  if (!miners_share_noise(parts) || parts.differential_privacy->noise() == 0) return;
  const auto is_honest = [&](MinerIndex miner) { return parts.population.behavior(miner).is_honest(); };
  const auto added_shares = static_cast<std::uint64_t>(std::ranges::count_if(round.plan.miner, is_honest));
  parts.differential_privacy->count_noise_shares(round.plan.miner, added_shares, noise_shares);
}

MaskedSum add_masked_updates(RunParts& parts, RoundState& round, std::uint64_t noise_shares,
                             const BlockRunner& runner) {
  DifferentialPrivacy& protection = parts.differential_privacy.value();
  protection.read_weights();  // The noise depends on the current aggregation weights.

  std::optional<Releases::SumNoise> shared_noise;
  if (miners_share_noise(parts)) shared_noise = protection.releases().make_sum(round.plan.miner);

  MaskedSum result;
  const double total_weight = tree_sum(round.plan.weight);
  if (total_weight == 0) {
    result.mean.refusal = "the total weight of the updates is 0";
    return result;
  }

  // `deviation` is the standard deviation of one miner's share of the noise. Only honest miners add their shares.
  const double deviation = shared_noise ? protection.noise() / std::sqrt(static_cast<double>(noise_shares)) : 0;
  const SumIntegers integers{parts, round, deviation};
  if (deviation > 0) result.grid_step_per_noise = integers.grid_step() / deviation;
  count_missing_noise(parts, round, noise_shares);

  // Add up the weighted updates with their noise as integers, and turn the sums into the mean.
  const auto add_update = [&](std::size_t update, std::span<const double> values, std::span<std::uint64_t> sum) {
    const MinerIndex miner = round.plan.miner[update];
    const bool follows_rules = parts.population.behavior(miner).is_honest();
    KeyedRandom rounding{parts.setup.seed, Purpose::grid_rounding, miner, round.number};
    std::optional<KeyedRandom> noise_draws;
    if (deviation > 0 && follows_rules) noise_draws = shared_noise->of_miner(miner);
    for (std::size_t i = 0; i < values.size(); ++i) {
      const double noise = noise_draws ? deviation * noise_draws->normal() : 0;
      const double term = round.plan.weight[update] * values[i] + noise;
      sum[i] += follows_rules ? integers.encode(term, rounding) : integers.encode_without_limit(term);
    }
  };
  for (const std::uint64_t sum : round.updates.sum_integers(round.plan, runner, add_update))
    result.mean.result.push_back(integers.decode(sum) / total_weight);
  // Show the workload what the coordinator has seen, so that it can measure what leaks.
  parts.workload.observe(round.plan.shards, result.mean.result);
  return result;
}

}  // namespace stakemine::protocol
