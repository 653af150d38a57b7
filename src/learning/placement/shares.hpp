// SPDX-License-Identifier: Apache-2.0
/// Draws random shares, and divides a number of rows by them.
#pragma once

#include "stakemine/core/random.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::learning {

/// [count] shares that sum to 1, from Dirichlet(α, …, α): gamma variates by Marsaglia and Tsang 2000, "A simple method
/// for generating gamma variables". They are computed as logarithms, so that with a small α they do not all underflow
/// to 0.
[[nodiscard]] std::vector<double> dirichlet_shares(std::size_t count, double alpha, KeyedRandom& random);

/// Gives share i the rows [⌊rows·s_{i−1} + ½⌋, ⌊rows·s_i + ½⌋), where s are the running sums of the shares. \return the
/// number of rows of each share.
[[nodiscard]] std::vector<std::uint32_t> rows_of_shares(std::uint32_t rows, std::span<const double> shares);

}  // namespace stakemine::learning
