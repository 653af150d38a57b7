// SPDX-License-Identifier: Apache-2.0
/// The three matrix products of a dense layer, for T = float and double. The order of every sum is explicit in the
/// code, so results do not depend on memory alignment. The last bits of a score can depend on the number of rows in the
/// call, because some products are fused with their addition.
#pragma once

#include "stakemine/core/matrix.hpp"

#include "learning/model/sum_target.hpp"

#include <cstddef>

namespace stakemine::learning {

/// scores[r·C + c] = offsets[c] + Σ_j x[r, j] · weights[c·d + j], with r < x.rows, c < C = outputs, d = x.columns. The
/// sum has interleaved partial sums (four for double, eight for float), which are added in halves; columns after the
/// last multiple of that number are added at the end.
template <class T>
void dense_scores(MatrixView<const T> x, const T* weights, const T* offsets, std::size_t outputs, T* scores);

/// The same sums with weights in the layout of the parameters, weights[j·C + c]: for a few rows, for which transposing
/// the weights would not pay. The order is the same, but the compiler may fuse operations and round differently.
template <class T>
void scores_by_column(MatrixView<const T> x, const double* weights, const double* offsets, std::size_t outputs,
                      T* scores);

/// gradient[c·d + j] += Σ_r factors[r·C + c] · x[r, j], row by row.
template <class T>
void add_outer_products(MatrixView<const T> x, const T* factors, std::size_t outputs, T* gradient);

/// The same sums, which begin and end where `gradient` says. This is faster for large layers.
template <class T>
void outer_products(MatrixView<const T> x, const T* factors, std::size_t outputs, const SumTarget<T>& gradient);

/// out[j·C + c] = Σ_r factors[r·C + c] · x[r, j], row by row: the same in the layout of the parameters, for a few rows.
/// At least one row.
template <class T>
void outer_products_by_column(MatrixView<const T> x, const T* factors, std::size_t outputs, double* out);

/// back[r, j] = Σ_c factors[r·C + c] · weights[c·d + j], output by output, with r < back.rows, d = back.columns.
template <class T>
void back_products(const T* factors, const T* weights, std::size_t outputs, MatrixView<T> back);

extern template void dense_scores(MatrixView<const double>, const double*, const double*, std::size_t, double*);
extern template void dense_scores(MatrixView<const float>, const float*, const float*, std::size_t, float*);
extern template void scores_by_column(MatrixView<const double>, const double*, const double*, std::size_t, double*);
extern template void scores_by_column(MatrixView<const float>, const double*, const double*, std::size_t, float*);
extern template void add_outer_products(MatrixView<const double>, const double*, std::size_t, double*);
extern template void add_outer_products(MatrixView<const float>, const float*, std::size_t, float*);
extern template void outer_products(MatrixView<const double>, const double*, std::size_t, const SumTarget<double>&);
extern template void outer_products(MatrixView<const float>, const float*, std::size_t, const SumTarget<float>&);
extern template void outer_products_by_column(MatrixView<const double>, const double*, std::size_t, double*);
extern template void outer_products_by_column(MatrixView<const float>, const float*, std::size_t, double*);
extern template void back_products(const double*, const double*, std::size_t, MatrixView<double>);
extern template void back_products(const float*, const float*, std::size_t, MatrixView<float>);

}  // namespace stakemine::learning
