// SPDX-License-Identifier: Apache-2.0
#include "learning/model/dense_kernels.hpp"

#include "learning/model/compiled_outputs.hpp"
#include "learning/model/panel_product.hpp"
#include "learning/model/registers.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <utility>

namespace stakemine::learning {
namespace {

using namespace registers;

template <class T>
Four<T> load_four(const double* numbers) {
  Four<double> four;
  std::memcpy(&four, numbers, sizeof four);
  return __builtin_convertvector(four, Four<T>);
}

// Hides a value from the optimiser, which then neither loads it again for each use nor regroups the loop around it.
template <class Vector>
void keep_in_register([[maybe_unused]] Vector& vector) {
#ifdef __AVX2__
  asm("" : "+x"(vector));
#endif
}

// The first step of adding the lanes in halves.
Four<float> four_sums(Register<float> lanes) {
  return __builtin_shufflevector(lanes, lanes, 0, 1, 2, 3) + __builtin_shufflevector(lanes, lanes, 4, 5, 6, 7);
}
Four<double> four_sums(Register<double> lanes) {
  return lanes;
}

// Processing several rows and outputs at once shares loads and hides the latency of additions.
template <std::size_t kRows, std::size_t kOutputs>
void dots(const float* __restrict x, const float* __restrict weights, std::size_t columns, float* __restrict sums,
          std::size_t stride) {
  constexpr std::size_t kSums = kRows * kOutputs;
  Register<float> partial[kSums];
#pragma GCC unroll 8
  for (Register<float>& lanes : partial) lanes = Register<float>{};
  std::size_t j = 0;
  const auto products = [&](std::size_t i) {
    return load<Register<float>>(x + i / kOutputs * columns + j) *
           load<Register<float>>(weights + i % kOutputs * columns + j);
  };
  // Adding 0 rounds a product before it joins the sum. The digests of stored runs depend on where that happens.
  if constexpr (kRows == 1 && kOutputs < 4)
    for (; j < columns / 32 * 32; j += 8)
#pragma GCC unroll 8
      for (std::size_t i = 0; i < kSums; ++i) partial[i] += products(i) + 0.0F;
  for (; j + 8 <= columns; j += 8)
#pragma GCC unroll 8
    for (std::size_t i = 0; i < kSums; ++i) partial[i] += products(i);
#pragma GCC unroll 8
  for (std::size_t i = 0; i < kSums; ++i) {
    const float *const row = x + i / kOutputs * columns, *const weight = weights + i % kOutputs * columns;
    const Four<float> four = four_sums(partial[i]);
    float sum = (four[0] + four[2]) + (four[1] + four[3]);
    if (j + 4 <= columns) {
      const Four<float> rounded = load<Four<float>>(row + j) * load<Four<float>>(weight + j) + 0.0F;
      sum = sum + rounded[0] + rounded[1] + rounded[2] + rounded[3];
    }
    for (std::size_t k = columns / 4 * 4; k < columns; ++k) {
      sum += row[k] * weight[k];
      keep_in_register(sum);
    }
    sums[i / kOutputs * stride + i % kOutputs] += sum;
  }
}

// The same for doubles, whose sums stay in registers only with explicit vectors and unrolled loops.
template <std::size_t kRows, std::size_t kOutputs>
void dots(const double* __restrict x, const double* __restrict weights, std::size_t columns, double* __restrict sums,
          std::size_t stride) {
  constexpr std::size_t kSums = kRows * kOutputs;
  Four<double> partial[kSums];
#pragma GCC unroll 8
  for (Four<double>& lanes : partial) lanes = Four<double>{};
  std::size_t j = 0;
  const auto products = [&](std::size_t i) {
    return load_four<double>(x + i / kOutputs * columns + j) * load_four<double>(weights + i % kOutputs * columns + j);
  };
  // The digests of stored runs depend on which products are rounded before they are added: these are. Adding 0 keeps
  // the compiler from fusing them with the sum.
  if constexpr (kOutputs > 1 && kSums < 8)
    for (; j < columns / 8 * 8; j += 4)
#pragma GCC unroll 8
      for (std::size_t i = 0; i < kSums; ++i) partial[i] += products(i) + 0.0;
  for (; j + 4 <= columns; j += 4)
#pragma GCC unroll 8
    for (std::size_t i = 0; i < kSums; ++i) partial[i] += products(i);
#pragma GCC unroll 8
  for (std::size_t i = 0; i < kSums; ++i) {
    const std::size_t r = i / kOutputs, c = i % kOutputs;
    double sum = (partial[i][0] + partial[i][2]) + (partial[i][1] + partial[i][3]);
    for (std::size_t k = j; k < columns; ++k) sum += x[r * columns + k] * weights[c * columns + k];
    sums[r * stride + c] += sum;
  }
}

// The scores of kRows rows, from output `c` to the last.
template <std::size_t kRows, class T>
void score_rows(const T* x, const T* weights, std::size_t columns, std::size_t c, std::size_t outputs, T* scores) {
  for (; c + 4 <= outputs; c += 4) dots<kRows, 4>(x, weights + c * columns, columns, scores + c, outputs);
  for (; c + 2 <= outputs; c += 2) dots<kRows, 2>(x, weights + c * columns, columns, scores + c, outputs);
  for (; c < outputs; ++c) dots<kRows, 1>(x, weights + c * columns, columns, scores + c, outputs);
}

// The other steps, for four sums at once: number c of the result is (v[0] + v[2]) + (v[1] + v[3]) of vector c.
template <class Vector>
Vector add_lanes(Vector a, Vector b, Vector c, Vector d) {
  const Vector ab = __builtin_shufflevector(a, b, 0, 1, 4, 5) + __builtin_shufflevector(a, b, 2, 3, 6, 7);
  const Vector cd = __builtin_shufflevector(c, d, 0, 1, 4, 5) + __builtin_shufflevector(c, d, 2, 3, 6, 7);
  return __builtin_shufflevector(ab, cd, 0, 2, 4, 6) + __builtin_shufflevector(ab, cd, 1, 3, 5, 7);
}

// Without code for remaining columns, the sums of a tile never leave the registers.
enum class Columns { whole_registers, any };

// The sums of dots() for kRows rows and four outputs. Three rows fill the sixteen registers of AVX2: twelve sums, the
// rows, and one weight.
template <std::size_t kRows, Columns kColumns, class T>
[[gnu::always_inline]] inline void score_tile(const T* __restrict x, const T* __restrict weights, std::size_t columns,
                                              const T* offsets, T* __restrict sums, std::size_t stride) {
  if (kColumns == Columns::whole_registers && columns < kLanes<T>) __builtin_unreachable();
  Register<T> partial[kRows][4];
#pragma GCC unroll 12
  for (std::size_t i = 0; i < 4 * kRows; ++i) partial[i / 4][i % 4] = Register<T>{};
  std::size_t j = 0;
  for (; j + kLanes<T> <= columns; j += kLanes<T>)
#pragma GCC unroll 4
    for (std::size_t c = 0; c < 4; ++c) {
      auto weight = load<Register<T>>(weights + c * columns + j);
      keep_in_register(weight);
#pragma GCC unroll 3
      for (std::size_t r = 0; r < kRows; ++r) partial[r][c] += load<Register<T>>(x + r * columns + j) * weight;
    }
#pragma GCC unroll 3
  for (std::size_t r = 0; r < kRows; ++r) {
    Four<T> sum = add_lanes(four_sums(partial[r][0]), four_sums(partial[r][1]), four_sums(partial[r][2]),
                            four_sums(partial[r][3]));
    const auto products = [&](std::size_t k) {
      return x[r * columns + k] *
             Four<T>{weights[k], weights[columns + k], weights[2 * columns + k], weights[3 * columns + k]};
    };
    if constexpr (kColumns == Columns::any) {
      std::size_t k = j;
      // As in dots(), the products of half a register of remaining columns are rounded before they are added.
      if (columns - j >= kLanes<T> / 2)
        for (; k < j + kLanes<T> / 2; ++k) sum += products(k) + T{0};
      for (; k < columns; ++k) sum += products(k);
    }
    store(load<Four<T>>(offsets) + sum, sums + r * stride);
  }
}

// The scores of an even number of rows for four outputs.
template <Columns kColumns, class T>
[[gnu::noinline]] void score_tiles(MatrixView<const T> x, const T* weights, const T* offsets, std::size_t outputs,
                                   T* scores) {
  const std::size_t d = x.columns;
  std::size_t r = 0;
  for (; r + 3 <= x.rows && r + 4 != x.rows; r += 3)
    score_tile<3, kColumns>(x.data + r * d, weights, d, offsets, scores + r * outputs, outputs);
  for (; r < x.rows; r += 2)
    score_tile<2, kColumns>(x.data + r * d, weights, d, offsets, scores + r * outputs, outputs);
}

// Scores of one row for the four outputs from each of `places` on, with the same partial sums as dots(). `outputs` is a
// number, or a constant that simplifies the index arithmetic. The loops are unrolled explicitly, so that the sums stay
// in registers.
template <std::size_t kPlaces, class T, class Outputs>
void dots_by_column(const T* x, std::size_t columns, const double* weights, Outputs outputs,
                    const std::array<std::size_t, kPlaces>& places, const double* offsets, T* scores) {
  Four<T> partial[kLanes<T>][kPlaces];
#pragma GCC unroll 8
  for (std::size_t lane = 0; lane < kLanes<T>; ++lane)
#pragma GCC unroll 3
    for (std::size_t k = 0; k < kPlaces; ++k) partial[lane][k] = Four<T>{};
  std::size_t j = 0;
  for (; j + kLanes<T> <= columns; j += kLanes<T>)
#pragma GCC unroll 8
    for (std::size_t lane = 0; lane < kLanes<T>; ++lane)
#pragma GCC unroll 3
      for (std::size_t k = 0; k < kPlaces; ++k)
        partial[lane][k] += x[j + lane] * load_four<T>(weights + (j + lane) * outputs + places[k]);
#pragma GCC unroll 3
  for (std::size_t half = kLanes<T> / 2; half > 0; half /= 2)
#pragma GCC unroll 4
    for (std::size_t lane = 0; lane < half; ++lane)
#pragma GCC unroll 3
      for (std::size_t k = 0; k < kPlaces; ++k) partial[lane][k] += partial[lane + half][k];
  for (; j < columns; ++j)
#pragma GCC unroll 3
    for (std::size_t k = 0; k < kPlaces; ++k) partial[0][k] += x[j] * load_four<T>(weights + j * outputs + places[k]);
#pragma GCC unroll 3
  for (std::size_t k = 0; k < kPlaces; ++k) {
    if (offsets != nullptr) partial[0][k] = load_four<T>(offsets + places[k]) + partial[0][k];
    std::memcpy(scores + places[k], &partial[0][k], sizeof partial[0][k]);
  }
}

// The score of one output of one row, without its offset.
template <class T>
T dot_by_column(const T* x, std::size_t columns, const double* weights, std::size_t outputs) {
  T partial[kLanes<T>] = {};
  std::size_t j = 0;
  for (; j + kLanes<T> <= columns; j += kLanes<T>)
    for (std::size_t lane = 0; lane < kLanes<T>; ++lane)
      partial[lane] += x[j + lane] * static_cast<T>(weights[(j + lane) * outputs]);
  for (std::size_t half = kLanes<T> / 2; half > 0; half /= 2)
    for (std::size_t lane = 0; lane < half; ++lane) partial[lane] += partial[lane + half];
  for (; j < columns; ++j) partial[0] += x[j] * static_cast<T>(weights[j * outputs]);
  return partial[0];
}

constexpr std::size_t kCacheLine = 64 / sizeof(double);

enum class Output { overwrite, accumulate };

// Miners' updates mostly follow each other in memory and are not in the cache, so the destination of the update after
// next is prefetched. (Only the address is used: it need not be valid.)
void prefetch_update_after_next(const double* result, std::size_t numbers, std::size_t place) {
  const auto address = reinterpret_cast<std::uintptr_t>(result) + (2 * numbers + place) * sizeof(double);
  __builtin_prefetch(reinterpret_cast<const void*>(address), 1);
}

// out[j · outputs + c] = or += factors[c] · x[j].
template <Output kOutput, class T, class Outputs>
void outer_product(const T* __restrict x, std::size_t columns, const T* __restrict factors, Outputs outputs,
                   double* __restrict out) {
  for (std::size_t j = 0; j < columns; ++j) {
    if (kOutput == Output::overwrite)
      for (std::size_t c = 0; c < outputs; c += kCacheLine)
        prefetch_update_after_next(out, columns * outputs, j * outputs + c);
    for (std::size_t c = 0; c < outputs; ++c) {
      const auto term = static_cast<double>(factors[c] * x[j]);
      double& sum = out[j * outputs + c];
      sum = kOutput == Output::overwrite ? term : sum + term;
    }
  }
}

// The scores of one row.
template <class T, class Outputs>
void row_by_column(const T* row, std::size_t columns, const double* weights, Outputs outputs, const double* offsets,
                   T* scores) {
  constexpr std::size_t kTogether = sizeof(T) == sizeof(double) ? 3 : 1;  // limited by the number of registers
  if (outputs < 4) {
    for (std::size_t c = 0; c < outputs; ++c)
      scores[c] =
          (offsets == nullptr ? T{0} : static_cast<T>(offsets[c])) + dot_by_column(row, columns, weights + c, outputs);
    return;
  }
  // The last group of four may overlap the one before; the repeated outputs get the same values again.
  for (std::size_t c = 0; c < outputs; c += 4 * kTogether) {
    std::array<std::size_t, kTogether> places;
    for (std::size_t k = 0; k < kTogether; ++k) places[k] = std::min<std::size_t>(c + 4 * k, outputs - 4);
    dots_by_column(row, columns, weights, outputs, places, offsets, scores);
  }
}

// out[i, j] += Σ_k factors[i · row_step + k · term_step] · terms[k, j], one k after another. `out` has the columns of
// `terms`.
template <class T>
struct Product {
  const T* factors;
  std::size_t row_step, term_step;
  MatrixView<const T> terms;
  T* out;
  SumStart start = SumStart::numbers;
};

// Computes kRows rows from row i on, and kVectors vectors of each from column j on. A Vector may be a single number.
template <std::size_t kRows, std::size_t kVectors, class Vector, class T>
void add_tile(const Product<T>& product, std::size_t i, std::size_t j) {
  constexpr std::size_t kWidth = sizeof(Vector) / sizeof(T), kSums = kRows * kVectors;
  const std::size_t columns = product.terms.columns;
  T* const out = product.out + i * columns + j;
  const auto place = [&](std::size_t sum) { return out + sum / kVectors * columns + sum % kVectors * kWidth; };
  if (product.terms.rows == 0) __builtin_unreachable();  // Knowing this, g++ keeps the sums off the stack.
  Vector sums[kSums];
#pragma GCC unroll 12
  for (Vector& sum : sums) sum = Vector{};
  if (product.start == SumStart::numbers)
#pragma GCC unroll 12
    for (std::size_t sum = 0; sum < kSums; ++sum) sums[sum] = load<Vector>(place(sum));
  for (std::size_t k = 0; k < product.terms.rows; ++k) {
    const T* const factors = product.factors + i * product.row_step + k * product.term_step;
    const T* const terms = product.terms.data + k * columns + j;
#pragma GCC unroll 12
    for (std::size_t sum = 0; sum < kSums; ++sum)
      sums[sum] += factors[sum / kVectors * product.row_step] * load<Vector>(terms + sum % kVectors * kWidth);
    if constexpr (kWidth == 1) keep_in_register(sums[0]);
  }
#pragma GCC unroll 12
  for (std::size_t sum = 0; sum < kSums; ++sum) store(sums[sum], place(sum));
}

// Computes kRows rows from column j on: with tiles of kVectors registers, and what is left with narrower ones.
template <std::size_t kRows, std::size_t kVectors, class T>
void add_tiles(const Product<T>& product, std::size_t i, std::size_t j = 0) {
  const std::size_t columns = product.terms.columns;
  for (; j + kVectors * kLanes<T> <= columns; j += kVectors * kLanes<T>)
    add_tile<kRows, kVectors, Register<T>>(product, i, j);
  if constexpr (kVectors > 1) {
    add_tiles<kRows, kVectors / 2>(product, i, j);
  } else {
    if (j + 4 <= columns) add_tile<kRows, 1, Four<T>>(product, i, std::exchange(j, j + 4));
    if (j + 2 <= columns) add_tile<kRows, 1, typename VectorOf<T, 2>::Type>(product, i, std::exchange(j, j + 2));
    if (j < columns) add_tile<kRows, 1, T>(product, i, j);
  }
}

template <class T>
void add_product(const Product<T>& product, std::size_t rows) {
  if (product.terms.rows == 0) {
    if (product.start == SumStart::zero) std::fill_n(product.out, rows * product.terms.columns, T{0});
    return;
  }
  std::size_t i = 0;
  for (; i + 6 <= rows; i += 6) add_tiles<6, 2>(product, i);
  if (i + 4 <= rows) add_tiles<4, 3>(product, std::exchange(i, i + 4));
  if (i + 2 <= rows) add_tiles<2, 4>(product, std::exchange(i, i + 2));
  if (i < rows) add_tiles<1, 8>(product, i);
}

}  // namespace

// Four outputs meet all rows before the next four do, so that their weights stay in the first cache.
template <class T>
void dense_scores(MatrixView<const T> x, const T* weights, const T* offsets, std::size_t outputs, T* scores) {
  const std::size_t d = x.columns, paired = x.rows / 2 * 2, tiled = outputs / 4 * 4;
  const auto tiles =
      d > 0 && d % kLanes<T> == 0 ? score_tiles<Columns::whole_registers, T> : score_tiles<Columns::any, T>;
  for (std::size_t c = 0; c < tiled && paired > 0; c += 4)
    tiles({x.data, paired, d}, weights + c * d, offsets + c, outputs, scores + c);
  for (std::size_t c = tiled; c < outputs; ++c)
    for (std::size_t r = 0; r < paired; ++r) scores[r * outputs + c] = offsets[c];
  if (paired < x.rows) std::copy_n(offsets, outputs, scores + paired * outputs);
  for (std::size_t r = 0; r < paired; r += 2)
    score_rows<2>(x.data + r * d, weights, d, tiled, outputs, scores + r * outputs);
  if (paired < x.rows) score_rows<1>(x.data + paired * d, weights, d, 0, outputs, scores + paired * outputs);
}

template <class T>
void add_outer_products(MatrixView<const T> x, const T* factors, std::size_t outputs, T* gradient) {
  add_product<T>({.factors = factors, .row_step = 1, .term_step = outputs, .terms = x, .out = gradient}, outputs);
}

template <class T>
void outer_products(MatrixView<const T> x, const T* factors, std::size_t outputs, const SumTarget<T>& gradient) {
  if (x.rows <= kMostPanelTerms && x.rows > 0 && is_worth_panels<T>(outputs, x, {factors, outputs}))
    return panel_product<T>({.data = factors, .rows = outputs, .row_step = 1, .term_step = outputs}, x, gradient);
  add_product<T>({factors, 1, outputs, x, gradient.numbers, gradient.start}, outputs);
  if (gradient.end != SumEnd::numbers) gradient.finish(gradient.numbers, outputs * x.columns);
}

template <class T>
void scores_by_column(MatrixView<const T> x, const double* weights, const double* offsets, std::size_t outputs,
                      T* scores) {
  with_compiled_outputs(outputs, [&](auto known) {
    for (std::size_t r = 0; r < x.rows; ++r)
      row_by_column(x.data + r * x.columns, x.columns, weights, known, offsets, scores + r * outputs);
  });
}

template <class T>
void outer_products_by_column(MatrixView<const T> x, const T* factors, std::size_t outputs, double* out) {
  with_compiled_outputs(outputs, [&](auto known) {
    outer_product<Output::overwrite>(x.data, x.columns, factors, known, out);
    for (std::size_t r = 1; r < x.rows; ++r)
      outer_product<Output::accumulate>(x.data + r * x.columns, x.columns, factors + r * outputs, known, out);
  });
}

template <class T>
void back_products(const T* factors, const T* weights, std::size_t outputs, MatrixView<T> back) {
  if (back.rows > 0 && is_worth_panels<T>(back.rows, {weights, outputs, back.columns}, {factors, outputs})) {
    for (std::size_t c = 0; c < outputs; c += kMostPanelTerms)
      panel_product<T>({.data = factors + c, .rows = back.rows, .row_step = outputs, .term_step = 1},
                       {weights + c * back.columns, std::min(kMostPanelTerms, outputs - c), back.columns},
                       {.numbers = back.data, .start = c == 0 ? SumStart::zero : SumStart::numbers});
    return;
  }
  if (outputs == 0) std::fill_n(back.data, back.rows * back.columns, T{0});
  constexpr std::size_t kOutputsInCache = 32;
  for (std::size_t c = 0; c < outputs; c += kOutputsInCache) {
    const MatrixView<const T> terms{weights + c * back.columns, std::min(kOutputsInCache, outputs - c), back.columns};
    add_product<T>({factors + c, outputs, 1, terms, back.data, c == 0 ? SumStart::zero : SumStart::numbers}, back.rows);
  }
}

template void dense_scores(MatrixView<const double>, const double*, const double*, std::size_t, double*);
template void dense_scores(MatrixView<const float>, const float*, const float*, std::size_t, float*);
template void scores_by_column(MatrixView<const double>, const double*, const double*, std::size_t, double*);
template void scores_by_column(MatrixView<const float>, const double*, const double*, std::size_t, float*);
template void add_outer_products(MatrixView<const double>, const double*, std::size_t, double*);
template void add_outer_products(MatrixView<const float>, const float*, std::size_t, float*);
template void outer_products(MatrixView<const double>, const double*, std::size_t, const SumTarget<double>&);
template void outer_products(MatrixView<const float>, const float*, std::size_t, const SumTarget<float>&);
template void outer_products_by_column(MatrixView<const double>, const double*, std::size_t, double*);
template void outer_products_by_column(MatrixView<const float>, const float*, std::size_t, double*);
template void back_products(const double*, const double*, std::size_t, MatrixView<double>);
template void back_products(const float*, const float*, std::size_t, MatrixView<float>);

}  // namespace stakemine::learning
