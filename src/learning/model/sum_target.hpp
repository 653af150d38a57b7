// SPDX-License-Identifier: Apache-2.0
/// Says where the sums of a kernel begin and end, so that no further pass has to clear or to convert them.
#pragma once

#include <algorithm>
#include <cstddef>

namespace stakemine::learning {

enum class SumStart { zero, numbers };
enum class SumEnd { numbers, replace_wide, add_to_wide };

/// The sums are computed in T. If they end in `wide`, the kernel may leave anything in `numbers`.
template <class T>
struct SumTarget {
  T* numbers = nullptr;
  double* wide = nullptr;
  SumStart start = SumStart::zero;
  SumEnd end = SumEnd::numbers;

  /// The target of the sums from this index on.
  [[nodiscard]] SumTarget from(std::size_t index) const {
    return {numbers + index, end == SumEnd::numbers ? nullptr : wide + index, start, end};
  }

  /// Computes `count` sums with a function that can only add to `numbers`.
  template <class Add>
  void add_with(std::size_t count, const Add& add) const {
    if (start == SumStart::zero) std::fill_n(numbers, count, T{0});
    add(numbers);
    if (end != SumEnd::numbers) finish(numbers, count);
  }

  /// Puts `count` complete sums where they end.
  void finish(const T* __restrict sums, std::size_t count) const {
    if (end == SumEnd::numbers) {
      std::copy_n(sums, count, numbers);
    } else if (end == SumEnd::replace_wide) {
      for (std::size_t i = 0; i < count; ++i) wide[i] = static_cast<double>(sums[i]);
    } else {
      for (std::size_t i = 0; i < count; ++i) wide[i] += static_cast<double>(sums[i]);
    }
  }
};

}  // namespace stakemine::learning
