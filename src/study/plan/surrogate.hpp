// SPDX-License-Identifier: Apache-2.0
/// Predicts a figure of designs that were not run from those that were: a Gaussian process with a constant mean and a
/// Matérn 5/2 kernel that has one length for each axis (Rasmussen and Williams 2006, Gaussian Processes for Machine
/// Learning, chapters 2, 4 and 5).
#pragma once

#include <cstddef>
#include <vector>

namespace stakemine::study {

class Surrogate {
 public:
  using Position = std::vector<double>;  ///< [axes] each in [0, 1]
  struct Prediction {
    double mean = 0;
    double deviation = 0;
  };

  /// \param is_unordered [axes] whether all different positions on the axis are equally far apart.
  explicit Surrogate(std::vector<bool> is_unordered);

  /// Replaces the observations, and moves each length and the noise one step towards a higher likelihood. Takes
  /// O(axes · n³). Requires at least one observation.
  void fit(std::vector<Position> positions, std::vector<double> values);
  /// Adds the prediction at this position as if it had been observed. Takes O(n²).
  void assume(const Position& position);
  /// Takes O(n²).
  [[nodiscard]] Prediction predict(const Position& position) const;

 private:
  /// The Matérn 5/2 kernel.
  [[nodiscard]] double correlation(const Position& first, const Position& second) const;
  /// Solves L x = k, where k has the correlations with the first `count` observations.
  [[nodiscard]] std::vector<double> whitened(const Position& position, std::size_t count) const;
  /// Appends the row of the next observation to the Cholesky factor, and its residual.
  void extend_factor();
  /// Computes the Cholesky factor and the variance anew. Returns the logarithm of the posterior density of the lengths,
  /// up to a constant.
  double factorise();

  std::vector<bool> is_unordered_;
  std::vector<double> weights_;  // [axes] 1 / length²
  double noise_ = 1e-3;          // as a share of the variance
  std::vector<Position> positions_;
  std::vector<double> values_;
  double mean_ = 0;
  double variance_ = 0;
  std::size_t tuned_with_ = 0;               // the number of observations when fit() last moved the lengths
  std::vector<std::vector<double>> factor_;  // the rows of the Cholesky factor L
  std::vector<double> residuals_;            // L⁻¹ (values − mean)
};

}  // namespace stakemine::study
