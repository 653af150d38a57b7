// SPDX-License-Identifier: Apache-2.0
/// Chooses the test rows: as scikit-learn's `train_test_split` does for a `random_state`, or by a keyed seed; over all
/// rows, or with equal class proportions in both parts.
#pragma once

#include "stakemine/config/forward.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace stakemine::learning {

/// Every row is in exactly one of the two lists.
struct Split {
  std::vector<std::uint32_t> train, test;
};

/// A split as model.json has it. It holds nothing of the test rows but their places.
struct StoredSplit {
  std::uint64_t rows = 0;
  /// A hexadecimal digit for each four rows of the source, from the highest bit on; 1: a test row.
  std::string test_rows{};
  std::optional<std::string> checksum{};  ///< of the training rows; absent if the run was private
  static const config::ObjectDescription& description();
};

/// ⌈share · rows⌉, computed in double as scikit-learn does. `share` is in [0, 1]. The result can be `rows`.
[[nodiscard]] std::uint32_t test_row_count(std::uint32_t rows, double share);

/// sklearn.model_selection.train_test_split(shuffle=True): rows and their order. test_rows ≤ rows.
[[nodiscard]] Split numpy_split(std::uint32_t rows, std::uint32_t test_rows, std::uint32_t random_state);

/// The same with `stratify`: sklearn's StratifiedShuffleSplit. \param labels of each row, in [0, classes). \throws
/// UserError in the cases that scikit-learn refuses: a class with one row, or fewer test or training rows than classes.
[[nodiscard]] Split numpy_stratified_split(std::span<const std::uint32_t> labels, std::uint32_t classes,
                                           std::uint32_t test_rows, std::uint32_t random_state);

/// A uniformly random choice of test rows; both parts in ascending order.
[[nodiscard]] Split keyed_split(std::uint32_t rows, std::uint32_t test_rows, std::uint64_t seed);

/// The same, with each class's share of the test rows (largest remainder; ties go to the lowest class).
[[nodiscard]] Split keyed_stratified_split(std::span<const std::uint32_t> labels, std::uint32_t classes,
                                           std::uint32_t test_rows, std::uint64_t seed);

}  // namespace stakemine::learning
