// SPDX-License-Identifier: Apache-2.0
/// What is known of the test rows before any model is trained. It tells how uncertain an accuracy is, and whether a
/// model is better than a guess.
#pragma once

#include "stakemine/learning/dataset.hpp"

#include <cstdint>
#include <optional>

namespace stakemine::learning {

struct TestRows {
  std::uint64_t count = 0;
  /// Share of the most frequent class, which is the accuracy of always predicting it; 0 if numbers are predicted.
  double most_frequent_class = 0;
  /// Root mean squared error of always predicting the mean of the training rows; absent if classes are predicted.
  std::optional<double> rmse_of_mean{};
  std::optional<double> copies{};  ///< test rows that equal a training row; absent if chance explains them
  std::optional<double> groups{};  ///< different values of the group column; absent without one
  /// With groups: the number of independent rows that would measure this figure of the final model equally well.
  std::optional<double> effective_for_accuracy{}, effective_for_auc{}, effective_for_risk{};

  /// The number of rows from which an interval follows, at least 1. \param effective one of the three above. If it is
  /// absent, a group counts as one row.
  [[nodiscard]] double independent(std::optional<double> effective) const {
    const double rows = effective.value_or(groups.value_or(static_cast<double>(count)));
    return rows >= 1 ? rows : 1;
  }

  /// Whether a constant answer is right so often that accuracy says little about a model.
  [[nodiscard]] bool has_rare_outcome() const {
    constexpr double kDominant = 0.8;
    return most_frequent_class >= kDominant && most_frequent_class < 1;
  }
};

[[nodiscard]] TestRows describe_test_rows(const Dataset& data);

}  // namespace stakemine::learning
