// SPDX-License-Identifier: Apache-2.0
/// Puts rows, columns and items into another order. `order` is a permutation of the first ones.
#pragma once

#include "stakemine/core/matrix.hpp"

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

namespace stakemine::learning {

/// Row i becomes the former row order[i]. It needs no second matrix.
void permute_rows(MatrixView<double> matrix, std::span<const std::uint32_t> order);
/// Column i becomes the former column order[i].
void permute_columns(MatrixView<double> matrix, std::span<const std::uint32_t> order);

/// Item i becomes the former item order[i].
template <class T>
void permute_items(std::span<T> items, std::span<const std::uint32_t> order) {
  std::vector<T> permuted(order.size());
  for (std::size_t i = 0; i < order.size(); ++i) permuted[i] = std::move(items[order[i]]);
  std::ranges::move(permuted, items.begin());
}

}  // namespace stakemine::learning
