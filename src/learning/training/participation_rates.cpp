// SPDX-License-Identifier: Apache-2.0
#include "learning/training/participation_rates.hpp"

#include <algorithm>
#include <cstddef>
#include <numeric>

namespace stakemine::learning {

std::optional<std::vector<double>> participation_rates(std::span<const double> weights, double expected,
                                                       double maximum_rate) {
  std::vector<std::size_t> order;  // ascending weights above 0
  for (std::size_t miner = 0; miner < weights.size(); ++miner)
    if (weights[miner] > 0) order.push_back(miner);
  constexpr double kRounding = 1e-9;
  if (expected > maximum_rate * static_cast<double>(order.size()) * (1 + kRounding)) return std::nullopt;
  std::ranges::stable_sort(order, {}, [&](std::size_t miner) { return weights[miner]; });
  std::vector<double> weight_until(order.size());  // of all lighter miners and this one
  std::transform_inclusive_scan(order.begin(), order.end(), weight_until.begin(), std::plus{},
                                [&](std::size_t miner) { return weights[miner]; });
  std::vector<double> rates(weights.size());
  std::size_t unlimited = order.size();  // number of miners that do not reach the maximum
  while (unlimited > 0) {
    const std::size_t heaviest = order[unlimited - 1];
    if (weights[heaviest] * expected <= maximum_rate * weight_until[unlimited - 1]) break;
    rates[heaviest] = maximum_rate;
    expected = std::max(0.0, expected - maximum_rate);
    --unlimited;
  }
  for (std::size_t i = 0; i < unlimited; ++i)
    rates[order[i]] = weights[order[i]] * expected / weight_until[unlimited - 1];
  return rates;
}

}  // namespace stakemine::learning
