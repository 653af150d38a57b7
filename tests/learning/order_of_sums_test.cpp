// SPDX-License-Identifier: Apache-2.0
// Digests depend on the order of every sum. These tests compare the kernels' bits with plain loops, on random shapes.
#include "stakemine/core/random.hpp"

#include "learning/model/block_sum.hpp"
#include "learning/model/dense_kernels.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::learning::order_of_sums_test {
namespace {

template <class T>
bool have_equal_bits(const std::vector<T>& left, const std::vector<T>& right) {
  return std::ranges::equal(left, right, [](T a, T b) {
    return std::isnan(a) ? std::isnan(b) : a == b && std::signbit(a) == std::signbit(b);
  });
}

template <class T>
class OrderOfSums : public testing::Test {
 protected:
  // Numbers with eleven bits have exact products, so it does not matter which of these a compiler fuses with their
  // addition. Their sizes differ so much that most additions round.
  std::vector<T> draw(std::size_t count, double share_of_zeros = 0) {
    std::vector<T> numbers(count);
    for (T& number : numbers)
      if (random_.uniform() >= share_of_zeros)
        number = std::ldexp(static_cast<T>(random_.below(4095)) - 2047,
                            -static_cast<int>(random_.below(std::numeric_limits<T>::digits)));
    return numbers;
  }
  std::size_t up_to(std::size_t most) { return 1 + random_.below(most); }

 private:
  KeyedRandom random_{1, Purpose::test};
};
using Precisions = testing::Types<float, double>;
TYPED_TEST_SUITE(OrderOfSums, Precisions, );

// Products are fused with their addition, except in the first `rounded` columns and in a remaining half of a register.
template <class T>
T plain_dot(const T* x, const T* weights, std::size_t columns, std::size_t rounded = 0) {
  std::array<T, 32 / sizeof(T)> lanes{};
  const std::size_t whole = columns - columns % lanes.size(), halves = columns - columns % (lanes.size() / 2);
  const auto add = [&](std::size_t j, T& sum) {
    sum = j < rounded || (j >= whole && j < halves) ? sum + x[j] * weights[j] : std::fma(x[j], weights[j], sum);
  };
  for (std::size_t j = 0; j < whole; ++j) add(j, lanes[j % lanes.size()]);
  for (std::size_t half = lanes.size() / 2; half > 0; half /= 2)
    for (std::size_t lane = 0; lane < half; ++lane) lanes[lane] += lanes[lane + half];
  for (std::size_t j = whole; j < columns; ++j) add(j, lanes[0]);
  return lanes[0];
}

bool kernels_fuse_products() {
#if defined(__AVX2__) && !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
  const float number = 1 + 0x1p-20F;
  float error = -(number * number);
  add_outer_products<float>({&number, 1, 1}, &number, 1, &error);
  return error != 0;
#else
  return false;
#endif
}

TEST(RoundingOfProducts, IsThatOfStoredRunsInSinglePrecision) {
  if (!kernels_fuse_products()) GTEST_SKIP() << "only for optimised AVX2 builds without sanitizers";
  constexpr std::size_t kRows = 9, kOutputs = 7;
  KeyedRandom random{1, Purpose::test};
  for (std::size_t d = 1; d < 140; ++d) {
    std::vector<float> x(kRows * d), weights(kOutputs * d), offsets(kOutputs), scores(kRows * kOutputs), plain;
    for (float& number : x) number = static_cast<float>(random.normal());
    for (float& number : weights) number = static_cast<float>(random.normal());
    for (std::size_t r = 0; r < kRows; ++r)
      for (std::size_t c = 0; c < kOutputs; ++c)
        plain.push_back(plain_dot(&x[r * d], &weights[c * d], d, r == kRows - 1 && c >= 4 ? d / 32 * 32 : 0));
    dense_scores<float>({x.data(), kRows, d}, weights.data(), offsets.data(), kOutputs, scores.data());
    ASSERT_TRUE(have_equal_bits(scores, plain)) << d << " columns";
  }
}

TYPED_TEST(OrderOfSums, ScoresAddInterleavedSumsInHalves) {
  using T = TypeParam;
  for (int shape = 0; shape < 200; ++shape) {
    const std::size_t rows = this->up_to(20), d = this->up_to(100), outputs = this->up_to(20);
    const auto x = this->draw(rows * d), weights = this->draw(outputs * d), offsets = this->draw(outputs);
    std::vector<T> scores = this->draw(rows * outputs), plain;
    for (std::size_t r = 0; r < rows; ++r)
      for (std::size_t c = 0; c < outputs; ++c) plain.push_back(offsets[c] + plain_dot(&x[r * d], &weights[c * d], d));
    dense_scores<T>({x.data(), rows, d}, weights.data(), offsets.data(), outputs, scores.data());
    ASSERT_TRUE(have_equal_bits(scores, plain)) << rows << " rows, " << d << " columns, " << outputs << " outputs";
  }
}

// Checks every start and every end of the sums. \param before [outputs, x.columns] what the target holds.
template <class T>
void expect_plain_gradient(MatrixView<const T> x, const std::vector<T>& factors, const std::vector<T>& before) {
  const std::size_t d = x.columns, outputs = before.size() / d;
  for (const SumStart start : {SumStart::zero, SumStart::numbers}) {
    std::vector<T> plain = start == SumStart::zero ? std::vector<T>(before.size()) : before;
    for (std::size_t r = 0; r < x.rows; ++r)
      for (std::size_t c = 0; c < outputs; ++c)
        for (std::size_t j = 0; j < d; ++j) plain[c * d + j] += factors[r * outputs + c] * x.data[r * d + j];
    for (const SumEnd end : {SumEnd::numbers, SumEnd::replace_wide, SumEnd::add_to_wide}) {
      std::vector<T> numbers = before;
      std::vector<double> wide(before.size(), 0.1), plain_wide(plain.begin(), plain.end());
      if (end == SumEnd::add_to_wide)
        for (double& number : plain_wide) number += 0.1;
      outer_products(x, factors.data(), outputs, {numbers.data(), wide.data(), start, end});
      EXPECT_TRUE(end == SumEnd::numbers ? have_equal_bits(numbers, plain) : have_equal_bits(wide, plain_wide))
          << x.rows << " rows, " << d << " columns, " << outputs << " outputs";
    }
  }
}

TYPED_TEST(OrderOfSums, GradientsAddRowAfterRow) {
  for (int shape = 0; shape < 40; ++shape) {
    const std::size_t rows = this->up_to(70), d = this->up_to(400);
    const std::size_t outputs = this->up_to(120) + (shape % 10 == 0 ? 256 : 0);
    const auto x = this->draw(rows * d), factors = this->draw(rows * outputs, 0.45 * (shape % 3));
    expect_plain_gradient<TypeParam>({x.data(), rows, d}, factors, this->draw(outputs * d));
  }
}

TYPED_TEST(OrderOfSums, FactorsOfZeroStillActOnInfinityAndNegativeZero) {
  using T = TypeParam;
  constexpr std::size_t kRows = 32, kColumns = 203, kOutputs = 64;
  for (const T special : {T{1}, std::numeric_limits<T>::infinity(), std::numeric_limits<T>::quiet_NaN()}) {
    auto x = this->draw(kRows * kColumns);
    x[5] = x.back() = special;
    expect_plain_gradient<T>({x.data(), kRows, kColumns}, this->draw(kRows * kOutputs, 0.97),
                             std::vector<T>(kOutputs * kColumns, -T{0}));
  }
}

TYPED_TEST(OrderOfSums, BackProductsAddOutputAfterOutput) {
  using T = TypeParam;
  for (int shape = 0; shape < 40; ++shape) {
    const std::size_t rows = this->up_to(120), d = this->up_to(400), outputs = this->up_to(140);
    const auto factors = this->draw(rows * outputs, 0.45 * (shape % 3)), weights = this->draw(outputs * d);
    std::vector<T> back = this->draw(rows * d), plain(rows * d);
    for (std::size_t r = 0; r < rows; ++r)
      for (std::size_t c = 0; c < outputs; ++c)
        for (std::size_t j = 0; j < d; ++j) plain[r * d + j] += factors[r * outputs + c] * weights[c * d + j];
    back_products<T>(factors.data(), weights.data(), outputs, {back.data(), rows, d});
    ASSERT_TRUE(have_equal_bits(back, plain)) << rows << " rows, " << d << " columns, " << outputs << " outputs";
  }
}

TYPED_TEST(OrderOfSums, BlocksAreAddedByTheFixedTree) {
  using T = TypeParam;
  constexpr std::size_t kLength = 20;
  for (std::size_t count = 0; count < 140; ++count) {
    const auto terms = this->draw(count * kLength);
    const auto add = [&](std::size_t index, T* sums) {
      for (std::size_t i = 0; i < kLength; ++i) sums[i] += terms[index * kLength + i] / 3;
    };
    std::vector<T> sum(kLength);
    sum_blocks(count, std::span{sum}, [&](std::size_t index, std::span<T> sums) { add(index, sums.data()); });
    const std::vector<double> expected(sum.begin(), sum.end());
    std::vector<double> out(kLength, 7);
    T* memory = nullptr;
    if constexpr (std::is_same_v<T, double>) {
      memory = out.data();
    } else {
      memory = sum.data();
    }
    sum_blocks_into(count, memory, out, [&](std::size_t index, const SumTarget<T>& target) {
      target.add_with(kLength, [&](T* sums) { add(index, sums); });
    });
    ASSERT_TRUE(have_equal_bits(out, expected)) << count << " blocks";
  }
}

}  // namespace
}  // namespace stakemine::learning::order_of_sums_test
