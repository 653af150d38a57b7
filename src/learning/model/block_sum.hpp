// SPDX-License-Identifier: Apache-2.0
/// Sums over rows, computed in blocks of rows.
#pragma once

#include "stakemine/learning/model.hpp"

#include "core/tree_sum.hpp"
#include "learning/model/sum_target.hpp"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <span>
#include <type_traits>
#include <vector>

namespace stakemine::learning {

inline constexpr std::size_t kBlockRows = 64;

[[nodiscard]] inline std::size_t block_count(std::size_t rows) {
  return (rows + kBlockRows - 1) / kBlockRows;
}

/// Working memory for numbers of type T.
template <class T>
[[nodiscard]] std::vector<T>& numbers_of(ModelScratch& scratch) {
  if constexpr (std::is_same_v<T, float>) {
    return scratch.narrow;
  } else {
    return scratch.numbers;
  }
}

/// sum ← Σ_{index < count} of the terms that add(index, accumulator) adds to its accumulator, which has the length of
/// `sum`. Up to kTreeLeaf blocks are added one after another in T, in place; more are added by the fixed tree of
/// core/tree_sum.hpp, in double.
template <class T, class Add>
void sum_blocks(std::size_t count, std::span<T> sum, const Add& add) {
  if (count <= kTreeLeaf) {
    // Equals tree_sum with a single leaf, but saves its call and allocation, which matters for many small miners.
    std::ranges::fill(sum, T{0});
    for (std::size_t index = 0; index < count; ++index) add(index, sum);
  } else if constexpr (std::is_same_v<T, double>) {
    tree_sum(count, sum, [&](std::size_t index, std::span<double> accumulator) { add(index, accumulator); });
  } else {
    thread_local std::vector<double> wide;
    wide.resize(sum.size());
    tree_sum(count, wide, [&](std::size_t index, std::span<double> accumulator) {
      std::ranges::fill(sum, T{0});
      add(index, sum);
      for (std::size_t i = 0; i < sum.size(); ++i) accumulator[i] += static_cast<double>(sum[i]);
    });
    std::ranges::transform(wide, sum.begin(), [](double number) { return static_cast<T>(number); });
  }
}

/// The bits of tree_sum() for the `count` vectors from `first` on. Left subtrees are added in `out` itself, which saves
/// copies of long vectors.
template <class Add>
void tree_sum_in_place(std::size_t first, std::size_t count, std::span<double> out, const Add& add) {
  std::ranges::fill(out, 0.0);
  for (std::size_t index = 0; index < std::min(count, kTreeLeaf); ++index) add(first + index, out.data());
  if (count <= kTreeLeaf) return;
  const auto right = std::make_unique_for_overwrite<double[]>(out.size());
  for (std::size_t done = kTreeLeaf; done < count; done *= 2) {
    tree_sum_in_place(first + done, std::min(done, count - done), {right.get(), out.size()}, add);
    for (std::size_t i = 0; i < out.size(); ++i) out[i] += right[i];
  }
}

/// out ← the sum of sum_blocks(), for a function add(index, SumTarget<T>). \param sum working memory of the length of
/// `out`; if T is double, `out` itself.
template <class T, class Add>
void sum_blocks_into(std::size_t count, T* sum, std::span<double> out, const Add& add) {
  constexpr bool kIsNarrow = !std::is_same_v<T, double>;
  if (count > 0 && count <= kTreeLeaf) {
    for (std::size_t index = 0; index < count; ++index)
      add(index, SumTarget<T>{.numbers = sum,
                              .wide = out.data(),
                              .start = index == 0 ? SumStart::zero : SumStart::numbers,
                              .end = kIsNarrow && index + 1 == count ? SumEnd::replace_wide : SumEnd::numbers});
  } else if constexpr (kIsNarrow) {
    tree_sum_in_place(0, count, out, [&](std::size_t index, double* accumulator) {
      add(index, SumTarget<T>{.numbers = sum, .wide = accumulator, .end = SumEnd::add_to_wide});
    });
    for (double& number : out) number = static_cast<double>(static_cast<T>(number));
  } else {
    tree_sum_in_place(0, count, out, [&](std::size_t index, double* accumulator) {
      add(index, SumTarget<T>{.numbers = accumulator, .start = SumStart::numbers});
    });
  }
}

}  // namespace stakemine::learning
