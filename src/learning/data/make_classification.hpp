// SPDX-License-Identifier: Apache-2.0
/// scikit-learn's `make_classification` (I. Guyon 2003, "Design of experiments for the NIPS 2003 variable selection
/// benchmark"): Gaussian clusters around the corners of a hypercube, two per class, each sheared by a random matrix.
/// Other features are linear combinations of these, or noise. 1 % of the labels are redrawn at random; rows and columns
/// are shuffled. Equal to sklearn.datasets.make_classification (1.2) for the same arguments and `random_state`: labels,
/// rows and columns exactly, numbers to a few units in the last place (the order of summation in scikit-learn's matrix
/// products is not fixed).
#pragma once

#include "stakemine/core/matrix.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stakemine::learning {

/// scikit-learn's arguments; those that are not listed keep its defaults.
struct ClassificationShape {
  std::uint64_t n_samples = 100;
  std::uint64_t n_features = 20;
  std::uint64_t n_informative = 2;
  std::uint64_t n_redundant = 2;
  std::uint64_t n_classes = 2;
  double class_sep = 1.0;  ///< half the side of the hypercube, finite
};

/// An illegal argument: its name, and a sentence that says what is legal.
struct ArgumentProblem {
  std::string_view argument;
  std::string text;
};

/// Finds what scikit-learn refuses (n_informative + n_redundant > n_features; 2·n_classes > 2^n_informative), and
/// counts that are 0 or larger than 2^32 − 1.
[[nodiscard]] std::optional<ArgumentProblem> problem_of(const ClassificationShape& shape);

struct ClassificationData {
  Matrix features;                    ///< [n_samples, n_features]
  std::vector<std::uint32_t> labels;  ///< in [0, n_classes)
};

/// \throws UserError with the argument's name if problem_of() finds a problem. Time: O(n_samples · n_features ·
/// n_informative); memory: the result and one row.
[[nodiscard]] ClassificationData make_classification(const ClassificationShape& shape, std::uint32_t random_state);

}  // namespace stakemine::learning
