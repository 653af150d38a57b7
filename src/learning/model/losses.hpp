// SPDX-License-Identifier: Apache-2.0
/// Loss functions of a row's scores, and the accuracy count that classifiers share.
#pragma once

#include "stakemine/core/assert.hpp"
#include "stakemine/learning/model.hpp"

#include "learning/model/class_weights.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <span>

namespace stakemine::learning {

/// The lowest one at a tie. Two classes need no branch on the scores, which the processor could not predict.
template <class T>
[[nodiscard]] std::size_t index_of_largest(std::span<const T> scores) {
  if (scores.size() == 2) return static_cast<std::size_t>(scores[0] < scores[1]);
  return static_cast<std::size_t>(std::ranges::max_element(scores) - scores.begin());
}

/// Counts the row as correct if the class with the largest score (the lowest at a tie) is its label.
template <class T>
void count_if_correct(std::span<const T> scores, std::uint32_t label, Evaluation& evaluation) {
  STAKEMINE_ASSERT(label < scores.size(), "a label beyond the model's classes");
  evaluation.correct += static_cast<std::size_t>(index_of_largest(scores) == label);
}

/// scores [m, classes] ← the softmax of each row.
inline void to_probabilities(std::span<double> scores, std::size_t classes) {
  for (std::size_t begin = 0; begin < scores.size(); begin += classes) {
    const std::span<double> row = scores.subspan(begin, classes);
    const double largest = *std::ranges::max_element(row);
    double total = 0;
    for (double& score : row) total += score = std::exp(score - largest);
    for (double& score : row) score /= total;
  }
}

/// Cross-entropy: −ln of the label's softmax probability (Bishop 2006, section 4.3.4).
struct SoftmaxLoss {
  // The largest score is subtracted first to avoid overflow. Its term is then 1, so two classes need only one exp.
  template <class T>
  void replace_by_gradient(std::span<T> scores, const LabelledRows& rows, std::size_t row) const {
    STAKEMINE_ASSERT(rows.labels[row] < scores.size(), "a label beyond the model's classes");
    if (scores.size() == 2 && std::isfinite(scores[0] - scores[1])) {
      const auto larger = static_cast<std::size_t>(scores[0] < scores[1]);
      const T term = std::exp(-std::abs(scores[0] - scores[1]));
      scores[larger] = 1 / (1 + term);
      scores[1 - larger] = term / (1 + term);
    } else {
      const T largest = *std::ranges::max_element(scores);
      for (T& score : scores) score = std::exp(score - largest);
      T total = 0;
      for (const T score : scores) total += score;
      for (T& score : scores) score /= total;
    }
    scores[rows.labels[row]] -= T{1};
    weigh_gradient(scores, rows, row);
  }

  template <class T>
  void add_loss(std::span<const T> scores, const LabelledRows& rows, std::size_t row, double& loss_sum,
                Evaluation& evaluation) const {
    count_if_correct(scores, rows.labels[row], evaluation);
    const auto largest = static_cast<double>(scores[index_of_largest(scores)]);
    double total = 0;
    if (scores.size() == 2 && std::isfinite(scores[0] - scores[1])) {
      total = 1 + std::exp(-std::abs(static_cast<double>(scores[0]) - static_cast<double>(scores[1])));
    } else {
      for (const T score : scores) total += std::exp(static_cast<double>(score) - largest);
    }
    loss_sum += weighted_loss(std::log(total) + (largest - static_cast<double>(scores[rows.labels[row]])), rows, row);
  }
};

/// Squared error: ½ (z − y)² for the single score z and the target y.
struct SquaredLoss {
  template <class T>
  void replace_by_gradient(std::span<T> scores, const LabelledRows& rows, std::size_t row) const {
    scores[0] -= static_cast<T>(rows.targets[row]);
  }

  template <class T>
  void add_loss(std::span<const T> scores, const LabelledRows& rows, std::size_t row, double& loss_sum,
                Evaluation& evaluation) const {
    const double error = static_cast<double>(scores[0]) - rows.targets[row];
    loss_sum += 0.5 * error * error;
    evaluation.squared_error_sum += error * error;
  }
};

}  // namespace stakemine::learning
