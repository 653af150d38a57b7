// SPDX-License-Identifier: Apache-2.0
/// Radix sort for large arrays.
#pragma once

#include "stakemine/core/blocks.hpp"

#include <cstdint>
#include <span>
#include <vector>

namespace stakemine {

struct [[gnu::packed, gnu::aligned(4)]] KeyedIndex {
  std::uint64_t key;  // There are no default values, so that a sort need not clear its spare memory.
  std::uint32_t index;
};

/// Sorts by key; equal keys keep their order. It splits by the most significant digit in which keys differ (Knuth, The
/// Art of Computer Programming 3, 5.2.5), so that the parts soon fit into the cache and can be sorted in parallel.
/// O(n).
void radix_sort(std::vector<KeyedIndex>& entries, const BlockRunner& runner = {});
/// The same for plain indices.
void sort_indices(std::span<std::uint32_t> indices, const BlockRunner& runner = {});

/// Sorts numbers in ascending order. None may be NaN; −0 becomes 0.
void sort_numbers(std::vector<double>& numbers);
/// Returns the indices of the numbers in ascending order; equal numbers keep their order. None may be NaN.
[[nodiscard]] std::vector<std::uint32_t> ascending_order(std::span<const double> numbers);
/// The same with keys, which are equal if their numbers are.
[[nodiscard]] std::vector<KeyedIndex> ascending_keys(std::span<const double> numbers);

}  // namespace stakemine
