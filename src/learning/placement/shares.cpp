// SPDX-License-Identifier: Apache-2.0
#include "learning/placement/shares.hpp"

#include "core/gamma_variate.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::learning {

std::vector<double> dirichlet_shares(std::size_t count, double alpha, KeyedRandom& random) {
  std::vector<double> shares(count);
  for (double& share : shares) share = log_gamma_variate(alpha, random);
  const double largest = *std::ranges::max_element(shares);
  double total = 0;
  for (double& share : shares) total += share = std::exp(share - largest);
  for (double& share : shares) share /= total;
  return shares;
}

std::vector<std::uint32_t> rows_of_shares(std::uint32_t rows, std::span<const double> shares) {
  std::vector<std::uint32_t> counts(shares.size());
  double sum = 0;
  std::uint32_t given = 0;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    sum += shares[i];
    const bool last = i + 1 == shares.size();
    const auto end = last ? rows : static_cast<std::uint32_t>(std::min<double>(rows, std::floor(rows * sum + 0.5)));
    counts[i] = end - given;
    given = end;
  }
  return counts;
}

}  // namespace stakemine::learning
