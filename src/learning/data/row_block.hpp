// SPDX-License-Identifier: Apache-2.0
/// Copies chosen rows into one consecutive block, as models need them.
#pragma once

#include "stakemine/learning/dataset.hpp"

#include <cstddef>
#include <cstdint>
#include <span>
#include <type_traits>
#include <vector>

namespace stakemine::learning {

/// A backdoor's trigger pattern: in the first `rows` rows of a block, `features` are set to `value`.
struct TriggerPattern {
  std::size_t rows = 0;
  std::span<const std::uint32_t> features{};
  double value = 0;
};

/// A copy of some rows. The numbers of sparse rows are not copied, unless there is a trigger. Reused between calls to
/// avoid allocations. Not thread-safe.
class RowBlock {
 public:
  /// The rows rows[chosen[0]], rows[chosen[1]], …, valid until the next call.
  LabelledRows gather(const LabelledRows& rows, std::span<const std::uint32_t> chosen,
                      const TriggerPattern& trigger = {});

  /// Changes a label in the last gathered block.
  void set_label(std::size_t row, std::uint32_t label) { labels_[row] = label; }

 private:
  // Storage for numbers of type T.
  template <class T>
  [[nodiscard]] std::vector<T>& own() {
    if constexpr (std::is_same_v<T, float>) {
      return narrow_;
    } else {
      return wide_;
    }
  }
  static void show(const double* numbers, LabelledRows& block) { block.features.data = numbers; }
  static void show(const float* numbers, LabelledRows& block) { block.narrow = numbers; }

  std::vector<double> wide_, targets_;
  std::vector<float> narrow_;
  std::vector<std::uint32_t> labels_, columns_;
  std::vector<RowExtent> extents_;
};

}  // namespace stakemine::learning
