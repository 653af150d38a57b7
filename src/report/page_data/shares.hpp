// SPDX-License-Identifier: Apache-2.0
/// Reduces the data of up to a million miners to shares, curves and samples that are small enough for a page.
#pragma once

#include "stakemine/experiment/result.hpp"

#include <cstddef>
#include <cstdint>
#include <numeric>
#include <vector>

namespace stakemine::report {

/// Each value divided by the sum of all values; zeros if the sum is zero.
template <typename Number>
[[nodiscard]] std::vector<double> shares_of(const std::vector<Number>& values) {
  std::vector<double> shares(values.begin(), values.end());
  const double sum = std::accumulate(shares.begin(), shares.end(), 0.0);
  for (double& share : shares) share = sum > 0 ? share / sum : 0;
  return shares;
}

/// A Lorenz curve (M. O. Lorenz, 1905): the poorest `population[k]` of the miners hold `held[k]` of the total.
struct LorenzCurve {
  std::vector<double> population, held;  ///< from (0, 0) to (1, 1), at most about 300 points, denser at the rich end
};
/// Empty if the sum of the shares is zero.
[[nodiscard]] LorenzCurve lorenz_curve(std::vector<double> shares);

/// Indices of miners in descending order of stake; miners with equal stake in order of their indices.
[[nodiscard]] std::vector<std::uint32_t> by_stake(const std::vector<double>& stake);

/// Selects at most `limit` of the ranked miners: first marked ones (attackers), then others. Each kind gets places in
/// proportion to its number, but at least a quarter of them if it has so many members. Half of the places of a kind go
/// to its largest miners, the other half to evenly spaced ones of the rest.
[[nodiscard]] std::vector<std::uint32_t> sample(const std::vector<std::uint32_t>& ranked,
                                                const std::vector<bool>& marked, std::size_t limit);

/// The indices 0 … count − 1 if there are at most `limit`; otherwise `limit` evenly spaced ones, including the last.
[[nodiscard]] std::vector<std::size_t> even_steps(std::size_t count, std::size_t limit);

}  // namespace stakemine::report
