// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/error.hpp"

#include "incentive/value/value.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <numeric>
#include <optional>

#include <fmt/core.h>

namespace stakemine::incentive {
namespace {

constexpr double kMostCells = 0x1p24;
constexpr double kMostAdditions = 1e10;
constexpr int kMaximumDecimals = 9;
constexpr double kLargestInteger = 0x1p53;
constexpr double kRounding = 1e-14;        // relative rounding error of a scaled decimal
constexpr double kQuotaTolerance = 1e-12;  // relative tolerance of the quota in floating point

/// A vote with integer weights.
struct Vote {
  std::vector<std::uint64_t> weights;
  std::uint64_t quota = 0;
};

// number · 10^decimals if this is an integer up to rounding.
std::optional<std::uint64_t> scaled_integer(double number, int decimals) {
  const double scaled = number * std::pow(10.0, decimals), rounded = std::round(scaled);
  if (std::abs(scaled - rounded) > kRounding * scaled || rounded > kLargestInteger) return std::nullopt;
  return static_cast<std::uint64_t>(rounded);
}

std::optional<Vote> as_integers(std::span<const double> weights, double quota, int decimals) {
  const auto integer_quota = scaled_integer(quota, decimals);
  if (!integer_quota) return std::nullopt;
  Vote vote{{}, *integer_quota};
  for (const double weight : weights) {
    const auto one = scaled_integer(weight, decimals);
    if (!one) return std::nullopt;
    vote.weights.push_back(*one);
  }
  return vote;
}

void check(std::span<const double> weights, double quota) {
  const auto legal = [](double number) { return number >= 0 && std::isfinite(number); };
  if (weights.empty() || weights.size() > kMostVoters)
    throw UserError(fmt::format("weights: {} voters; expected 1 to {}", weights.size(), kMostVoters));
  const auto bad = std::find_if_not(weights.begin(), weights.end(), legal);
  if (bad != weights.end())
    throw UserError(fmt::format("weights: entry {} is {}; all must be finite and ≥ 0", bad - weights.begin(), *bad));
  if (!legal(quota)) throw UserError(fmt::format("quota: {} is not legal; it must be finite and ≥ 0", quota));
}

// nullopt if the numbers have too many decimals or bits.
std::optional<Vote> as_integers(std::span<const double> weights, double quota) {
  for (int decimals = 0; decimals <= kMaximumDecimals; ++decimals)
    if (auto vote = as_integers(weights, quota, decimals)) return vote;
  return std::nullopt;
}

// Makes the numbers smaller without changing any value: divides by the greatest common divisor, and replaces a quota
// above half of the total by its mirror image, total − quota + 1. There, a player decides coalition S if it decides the
// complement of S among the others in the original vote.
void reduce(Vote& vote) {
  const std::uint64_t common = std::accumulate(vote.weights.begin(), vote.weights.end(), std::uint64_t{0},
                                               std::gcd<std::uint64_t, std::uint64_t>);
  if (common == 0) return;
  for (std::uint64_t& weight : vote.weights) weight /= common;
  vote.quota = vote.quota / common + (vote.quota % common != 0 ? 1 : 0);
  const std::uint64_t total = std::accumulate(vote.weights.begin(), vote.weights.end(), std::uint64_t{0});
  if (vote.quota <= total) vote.quota = std::min(vote.quota, total - vote.quota + 1);
}

/// Counts coalitions by their weight, for weights below the quota, and by size if there are several layers.
class CoalitionCounts {
 public:
  CoalitionCounts(std::size_t layers, std::size_t quota) : layers_(layers), quota_(quota), counts_(layers * quota) {
    counts_[0] = 1;
  }

  void add(std::uint64_t weight) {
    if (layers_ == 1) {
      add_row(&counts_[0], &counts_[0], weight);
      return;
    }
    for (std::size_t size = layers_ - 1; size > 0; --size)
      add_row(&counts_[(size - 1) * quota_], &counts_[size * quota_], weight);
  }

  /// The number of coalitions in a layer that reach the quota with `weight` more.
  [[nodiscard]] double count_completed_by(std::size_t layer, std::uint64_t weight) const {
    const double* const row = &counts_[layer * quota_];
    return std::accumulate(row + (weight < quota_ ? quota_ - weight : 0), row + quota_, 0.0);
  }

 private:
  // Goes from high to low weights, so that a row can be added to itself.
  void add_row(const double* from, double* to, std::uint64_t weight) const {
    for (std::size_t w = quota_; w > weight; --w) to[w - 1] += from[w - 1 - weight];
  }

  std::size_t layers_, quota_;
  std::vector<double> counts_;
};

class ValueCounter {
 public:
  ValueCounter(const Vote& vote, std::size_t layers) : vote_(vote), layers_(layers), values_(vote.weights.size()) {
    const std::size_t n = vote.weights.size();
    coalition_weight_.resize(layers, std::ldexp(1.0, 1 - static_cast<int>(n)));
    double ways = 1;  // binomial(n − 1, size)
    for (std::size_t size = 0; layers > 1 && size < layers; ++size) {
      coalition_weight_[size] = 1 / (static_cast<double>(n) * ways);
      ways = ways * static_cast<double>(n - 1 - size) / static_cast<double>(size + 1);
    }
  }

  std::vector<double> count() {
    split(0, vote_.weights.size(), CoalitionCounts(layers_, vote_.quota));
    return std::move(values_);
  }

 private:
  // Computes the values of players [first, last). `others` counts coalitions of all other players.
  void split(std::size_t first, std::size_t last, const CoalitionCounts& others) {
    if (last - first == 1) {
      for (std::size_t layer = 0; layer < layers_; ++layer)
        values_[first] += coalition_weight_[layer] * others.count_completed_by(layer, vote_.weights[first]);
      return;
    }
    const std::size_t middle = first + (last - first) / 2;
    split(first, middle, with_players(others, middle, last));
    split(middle, last, with_players(others, first, middle));
  }

  [[nodiscard]] CoalitionCounts with_players(CoalitionCounts counts, std::size_t first, std::size_t last) const {
    for (std::size_t i = first; i < last; ++i) counts.add(vote_.weights[i]);
    return counts;
  }

  const Vote& vote_;
  std::size_t layers_;
  std::vector<double> values_, coalition_weight_;
};

/// Computes the values from all 2^n coalitions. \param quota the smallest weight that wins.
template <class Number>
std::vector<double> enumerate_values(std::span<const Number> weights, Number quota, ValueMethod method) {
  std::vector<double> won(std::size_t{1} << weights.size());
  std::vector<Number> held(won.size());
  for (std::size_t mask = 0; mask < won.size(); ++mask) {
    if (mask != 0) held[mask] = held[mask & (mask - 1)] + weights[static_cast<std::size_t>(std::countr_zero(mask))];
    won[mask] = held[mask] >= quota ? 1 : 0;
  }
  return table_game_values(weights.size(), won, method);
}

std::vector<double> leave_one_out(const Vote& vote) {
  const std::uint64_t total = std::accumulate(vote.weights.begin(), vote.weights.end(), std::uint64_t{0});
  std::vector<double> result;
  for (const std::uint64_t weight : vote.weights)
    result.push_back(total >= vote.quota && total - weight < vote.quota ? 1 : 0);
  return result;
}

// The total weight without player `excluded`; of all players if there is no such player.
double sum_without(std::span<const double> weights, std::size_t excluded) {
  double sum = 0;
  for (std::size_t i = 0; i < weights.size(); ++i)
    if (i != excluded) sum += weights[i];
  return sum;
}

// For weights such as thirds, which are not short decimals: rounding can move a sum slightly below the quota, so the
// quota has a tolerance.
std::vector<double> floating_point_values(std::span<const double> weights, double quota, ValueMethod method) {
  const double needed = quota * (1 - kQuotaTolerance);
  if (method == ValueMethod::leave_one_out) {
    std::vector<double> result(weights.size());
    const bool won = sum_without(weights, weights.size()) >= needed;
    for (std::size_t i = 0; i < weights.size(); ++i) result[i] = won && sum_without(weights, i) < needed ? 1 : 0;
    return result;
  }
  if (weights.size() <= kMostTablePlayers) return enumerate_values(weights, needed, method);
  throw UserError(
      fmt::format("weights: {} voters with weights of more than {} decimals or 53 bits take too long to compute; "
                  "expected at most {} voters, or shorter numbers",
                  weights.size(), kMaximumDecimals, kMostTablePlayers));
}

}  // namespace

std::vector<double> weighted_voting_values(std::span<const double> weights, double quota, ValueMethod method) {
  check(weights, quota);
  auto integer_vote = as_integers(weights, quota);
  if (!integer_vote) return floating_point_values(weights, quota, method);
  Vote vote = *std::move(integer_vote);
  if (method == ValueMethod::leave_one_out) return leave_one_out(vote);
  reduce(vote);
  const std::size_t n = vote.weights.size();
  const std::uint64_t total = std::accumulate(vote.weights.begin(), vote.weights.end(), std::uint64_t{0});
  if (vote.quota == 0 || vote.quota > total) return std::vector<double>(n, 0.0);
  const std::size_t layers = method == ValueMethod::shapley ? n : 1;
  const double cells = static_cast<double>(layers) * static_cast<double>(vote.quota);
  const double rounds = static_cast<double>(n) * static_cast<double>(std::bit_width(n));
  if (cells <= kMostCells && cells * rounds <= kMostAdditions) return ValueCounter(vote, layers).count();
  if (n <= kMostTablePlayers) return enumerate_values(std::span<const std::uint64_t>{vote.weights}, vote.quota, method);
  throw UserError(
      fmt::format("weights: {} voters and a quota of {} steps take too long to compute; expected at most {} voters, or "
                  "weights with a larger common divisor",
                  n, vote.quota, kMostTablePlayers));
}

}  // namespace stakemine::incentive
