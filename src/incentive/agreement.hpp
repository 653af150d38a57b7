// SPDX-License-Identifier: Apache-2.0
/// Measures how well two quantities of the same n holders agree, such as pay and work.
///
/// Thread-safe; O(n log n) time, O(n) memory. \param x, y [n], finite, one entry per holder.
#pragma once

#include <span>
#include <vector>

namespace stakemine::incentive {

/// Σ |x_i/X − y_i/Y|, from 0 (equal shares) to 2 (no holder has both). Half of it is the share that would have to be
/// moved to make them equal. Values must be ≥ 0 with a positive sum. \throws UserError naming `x` or `y`.
[[nodiscard]] double share_distance(std::span<const double> x, std::span<const double> y);

/// Spearman's rank correlation (Spearman 1904), in [−1, 1]: Pearson's correlation of the ranks, with averaged ranks for
/// ties; 0 if all x or all y are equal. \throws UserError naming `x` or `y` if an entry is not finite.
class RankCorrelation {
 public:
  /// Sorts x once, for any number of y.
  explicit RankCorrelation(std::span<const double> x);
  [[nodiscard]] double with(std::span<const double> y) const;

 private:
  std::vector<double> centered_;
};

}  // namespace stakemine::incentive
