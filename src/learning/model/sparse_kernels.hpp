// SPDX-License-Identifier: Apache-2.0
/// The two products of a linear model with a sparse row, in O(stored numbers × outputs). Both use the layout of the
/// parameters, weights[j·C + c], so columns that the row lacks cost nothing. Numbers of type T, float or double, are
/// multiplied and added in double: memory access dominates, so single precision would save nothing.
#pragma once

#include "stakemine/learning/sparse_rows.hpp"

#include <cstddef>

namespace stakemine::learning {

/// scores[c] = offsets[c] + Σ_k values[k] · weights[columns[k]·C + c], c < C = outputs; `offsets` may be null. The
/// order of the sum depends on k and C alone: interleaved partial sums (four if C ≤ 4, two if C ≤ 8, else one), which
/// are added in halves.
template <class T>
void sparse_scores(const SparseRow<T>& row, const double* weights, const double* offsets, std::size_t outputs,
                   double* scores);

/// gradient[columns[k]·C + c] += factors[c] · values[k].
template <class T>
void add_sparse_outer_product(const SparseRow<T>& row, const double* factors, std::size_t outputs, double* gradient);

extern template void sparse_scores(const SparseRow<double>&, const double*, const double*, std::size_t, double*);
extern template void sparse_scores(const SparseRow<float>&, const double*, const double*, std::size_t, double*);
extern template void add_sparse_outer_product(const SparseRow<double>&, const double*, std::size_t, double*);
extern template void add_sparse_outer_product(const SparseRow<float>&, const double*, std::size_t, double*);

}  // namespace stakemine::learning
