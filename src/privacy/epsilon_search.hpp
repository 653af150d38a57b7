// SPDX-License-Identifier: Apache-2.0
/// Finds the epsilons of many similar exposures with a few divergences each.
#pragma once

#include "privacy/accounting.hpp"

#include <cstddef>
#include <functional>
#include <vector>

namespace stakemine::privacy {

/// The Rényi divergence of this order, summed over the rounds.
[[nodiscard]] double divergence_of(const Exposure& exposure, double order);

/// Not thread-safe.
class EpsilonSearch {
 public:
  /// \param delta in (0, 1).
  explicit EpsilonSearch(double delta) : delta_(delta), divergences_(default_orders().size()) {}

  /// Returns the epsilon of measure_loss() with the default orders. Fast if the best order for this exposure is near
  /// that for the last one.
  [[nodiscard]] double epsilon_of(const Exposure& exposure);
  /// The same for any sum of divergences. \param divergence_at takes the index of a default order.
  [[nodiscard]] double epsilon_of_sum(const std::function<double(std::size_t)>& divergence_at);
  /// The index of the default order that has proved the last epsilon.
  [[nodiscard]] std::size_t best_order() const { return best_; }

 private:
  double delta_;
  std::size_t best_ = 0;             // index of the order that was best for the last exposure
  std::vector<double> divergences_;  // [default orders] of the current exposure; NaN if not yet computed
};

}  // namespace stakemine::privacy
