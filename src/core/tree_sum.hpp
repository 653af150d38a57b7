// SPDX-License-Identifier: Apache-2.0
/// Sums whose bits depend only on the terms and their indices: term i belongs to leaf ⌊i / kTreeLeaf⌋ of a binary tree
/// whose subtrees are aligned to powers of two, and each inner node adds its left and its right child (a missing child
/// adds nothing). Any split of the leaves into aligned blocks, over threads or machines, gives the same bits. The error
/// grows with log2(n), not n (Higham 1993, "The accuracy of floating point summation").
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <functional>
#include <span>

namespace stakemine {

inline constexpr std::size_t kTreeLeaf = 8;

/// The sum of term(0) … term(count − 1), which are called in this order. O(n).
template <class Term>
[[nodiscard]] double tree_sum_of(std::size_t count, Term term) {
  std::array<double, 64> pending{};
  std::size_t depth = 0;
  for (std::size_t first = 0; first < count; first += kTreeLeaf) {
    double sum = 0.0;
    for (std::size_t i = first; i < first + kTreeLeaf && i < count; ++i) sum += term(i);
    for (int merges = std::countr_one(first / kTreeLeaf); merges > 0; --merges) sum = pending[--depth] + sum;
    pending[depth++] = sum;
  }
  if (depth == 0) return 0.0;
  double total = pending[--depth];
  while (depth > 0) total = pending[--depth] + total;
  return total;
}

/// The sum of the terms. O(n).
[[nodiscard]] double tree_sum(std::span<const double> terms);

/// The sum of n vectors of d = out.size() numbers: `add(i, acc)` adds vector i to acc (which starts at zero for each
/// block of `kTreeLeaf` consecutive vectors). Memory: d·log2(n / kTreeLeaf) numbers. `out` is overwritten.
void tree_sum(std::size_t count, std::span<double> out,
              const std::function<void(std::size_t index, std::span<double> accumulator)>& add);

}  // namespace stakemine
