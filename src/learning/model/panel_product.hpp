// SPDX-License-Identifier: Apache-2.0
/// The matrix product for the backward pass of large layers. It skips factors that are 0, as about half are after relu,
/// and still gives the bits of the whole sum.
///
/// Zeros are skipped if at least a third of the first row's factors are 0.
#pragma once

#include "stakemine/core/matrix.hpp"

#include "learning/model/registers.hpp"
#include "learning/model/sum_target.hpp"

#include <algorithm>
#include <cstddef>
#include <span>

namespace stakemine::learning {

inline constexpr std::size_t kMostPanelTerms = 64, kMinPanelRegisters = 5;

/// A matrix whose number [i, k] is data[i · row_step + k · term_step], with i < rows.
template <class T>
struct Factors {
  const T* data;
  std::size_t rows, row_step, term_step;
};

/// Whether a product with so many rows of sums is large enough, and has enough zeros in a sample of its factors, to
/// repay the copies that panel_product() makes.
template <class T>
[[nodiscard]] bool is_worth_panels(std::size_t rows, MatrixView<const T> terms, std::span<const T> sample) {
  return rows >= 48 && terms.rows >= 8 && terms.columns >= 24 * registers::kLanes<T> &&
         3 * std::ranges::count(sample, T{0}) >= std::ssize(sample);
}

/// target[i, j] gets Σ_k factors[i, k] · terms[k, j], one k after another. `terms` has at most kMostPanelTerms rows, of
/// at least kMinPanelRegisters registers each.
template <class T>
void panel_product(const Factors<T>& factors, MatrixView<const T> terms, const SumTarget<T>& target);

extern template void panel_product(const Factors<double>&, MatrixView<const double>, const SumTarget<double>&);
extern template void panel_product(const Factors<float>&, MatrixView<const float>, const SumTarget<float>&);

}  // namespace stakemine::learning
