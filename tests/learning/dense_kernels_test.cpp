// SPDX-License-Identifier: Apache-2.0
// Compares the kernels for a few rows with those for many rows and with plain loops. The order of the sums is the same,
// but the compiler may fuse a multiplication and an addition in one of them only.
#include "learning/model/dense_kernels.hpp"

#include "stakemine/core/random.hpp"

#include <vector>

#include <gtest/gtest.h>

namespace stakemine::learning::dense_kernels_test {
namespace {

template <class T>
std::vector<T> random_numbers(std::size_t count, KeyedRandom& random) {
  std::vector<T> numbers(count);
  for (T& number : numbers) number = static_cast<T>(random.normal());
  return numbers;
}

template <class T>
void expect_one_order(std::size_t rows, std::size_t columns, std::size_t outputs) {
  KeyedRandom random{rows, Purpose::test, columns, outputs};
  const std::vector<T> x = random_numbers<T>(rows * columns, random);
  const std::vector<double> by_column = random_numbers<double>(columns * outputs, random);
  const std::vector<double> offsets = random_numbers<double>(outputs, random);
  std::vector<T> by_output(columns * outputs), narrow_offsets(offsets.begin(), offsets.end());
  for (std::size_t j = 0; j < columns; ++j)
    for (std::size_t c = 0; c < outputs; ++c) by_output[c * columns + j] = static_cast<T>(by_column[j * outputs + c]);
  const MatrixView<const T> matrix{x.data(), rows, columns};
  std::vector<T> many(rows * outputs), few(rows * outputs), zero(outputs);
  const double tolerance = sizeof(T) == sizeof(double) ? 1e-13 : 1e-4;
  const auto expect_same = [&](const char* what) {
    for (std::size_t i = 0; i < many.size(); ++i)
      EXPECT_NEAR(many[i], few[i], tolerance)
          << rows << " rows, " << columns << " columns, " << outputs << " outputs, " << what;
  };
  dense_scores(matrix, by_output.data(), narrow_offsets.data(), outputs, many.data());
  scores_by_column(matrix, by_column.data(), offsets.data(), outputs, few.data());
  expect_same("offsets");
  dense_scores(matrix, by_output.data(), zero.data(), outputs, many.data());
  scores_by_column(matrix, by_column.data(), nullptr, outputs, few.data());
  expect_same("no offsets");

  const std::vector<T> factors = random_numbers<T>(rows * outputs, random);
  std::vector<double> out(columns * outputs, 7.0);
  outer_products_by_column(matrix, factors.data(), outputs, out.data());
  for (std::size_t j = 0; j < columns; ++j)
    for (std::size_t c = 0; c < outputs; ++c) {
      double sum = 0;
      for (std::size_t r = 0; r < rows; ++r)
        sum += static_cast<double>(factors[r * outputs + c]) * static_cast<double>(x[r * columns + j]);
      EXPECT_NEAR(out[j * outputs + c], sum, (sizeof(T) == sizeof(double) ? 1e-14 : 1e-5));
    }
}

TEST(DenseKernels, KernelsForFewAndManyRowsAgree) {
  for (std::size_t rows = 1; rows <= 3; ++rows)
    for (const std::size_t columns : {1U, 3U, 4U, 7U, 8U, 9U, 30U, 64U, 65U})
      for (std::size_t outputs = 1; outputs <= 21; ++outputs) {
        expect_one_order<double>(rows, columns, outputs);
        expect_one_order<float>(rows, columns, outputs);
      }
}

// Small whole numbers make every sum exact, so the tiles must give the bits of plain loops.
template <class T>
void expect_plain_products(std::size_t rows, std::size_t columns, std::size_t outputs) {
  KeyedRandom random{rows, Purpose::test, columns, outputs};
  const auto whole_numbers = [&](std::size_t count) {
    std::vector<T> numbers(count);
    for (T& number : numbers) number = static_cast<T>(random.below(41)) - 20;
    return numbers;
  };
  const std::vector<T> x = whole_numbers(rows * columns), weights = whole_numbers(outputs * columns);
  const std::vector<T> offsets = whole_numbers(outputs), factors = whole_numbers(rows * outputs);
  std::vector<T> gradient = whole_numbers(outputs * columns), scores = factors, back = x;
  std::vector<T> plain_gradient = gradient, plain_scores(rows * outputs), plain_back(rows * columns);
  for (std::size_t r = 0; r < rows; ++r)
    for (std::size_t c = 0; c < outputs; ++c) {
      plain_scores[r * outputs + c] = offsets[c];
      for (std::size_t j = 0; j < columns; ++j) {
        plain_scores[r * outputs + c] += x[r * columns + j] * weights[c * columns + j];
        plain_gradient[c * columns + j] += factors[r * outputs + c] * x[r * columns + j];
        plain_back[r * columns + j] += factors[r * outputs + c] * weights[c * columns + j];
      }
    }
  const MatrixView<const T> matrix{x.data(), rows, columns};
  dense_scores(matrix, weights.data(), offsets.data(), outputs, scores.data());
  add_outer_products(matrix, factors.data(), outputs, gradient.data());
  back_products(factors.data(), weights.data(), outputs, MatrixView<T>{back.data(), rows, columns});
  EXPECT_TRUE(scores == plain_scores && gradient == plain_gradient && back == plain_back)
      << rows << " rows, " << columns << " columns, " << outputs << " outputs";
}

TEST(DenseKernels, TilesOfEverySizeEqualPlainLoops) {
  for (const std::size_t rows : {1U, 2U, 3U, 4U, 5U, 6U, 8U, 11U, 13U})
    for (const std::size_t columns : {1U, 2U, 7U, 8U, 12U, 31U, 127U})
      for (const std::size_t outputs : {1U, 2U, 3U, 4U, 7U, 11U, 35U}) {
        expect_plain_products<double>(rows, columns, outputs);
        expect_plain_products<float>(rows, columns, outputs);
      }
}

// A sum over rows is added row by row, so its bits do not depend on the tile that it falls into.
TEST(DenseKernels, AddRowsOneAfterAnother) {
  constexpr std::size_t kRows = 19, kOutputs = 13;
  KeyedRandom random{1, Purpose::test};
  for (const std::size_t columns : {1U, 47U}) {
    const std::vector<float> x = random_numbers<float>(kRows * columns, random);
    const std::vector<float> factors = random_numbers<float>(kRows * kOutputs, random);
    std::vector<float> at_once(kOutputs * columns), by_row = at_once;
    add_outer_products(MatrixView<const float>{x.data(), kRows, columns}, factors.data(), kOutputs, at_once.data());
    for (std::size_t r = 0; r < kRows; ++r)
      for (std::size_t c = 0; c < kOutputs; ++c)
        add_outer_products(MatrixView<const float>{&x[r * columns], 1, columns}, &factors[r * kOutputs + c], 1,
                           &by_row[c * columns]);
    EXPECT_EQ(at_once, by_row);
  }
}

}  // namespace
}  // namespace stakemine::learning::dense_kernels_test
