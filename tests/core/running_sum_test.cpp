// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/running_sum.hpp"

#include "stakemine/core/random.hpp"

#include "core/repeated_sum.hpp"

#include <cmath>
#include <limits>

#include <gtest/gtest.h>

namespace stakemine::running_sum_test {
namespace {

TEST(RunningSum, IsExactWhereAPlainSumIsNot) {
  RunningSum sum;
  double plain = 0;
  for (int i = 0; i < 1'000'000; ++i) {
    sum.add(0.1);
    plain += 0.1;
  }
  EXPECT_EQ(sum.value(), 100'000.0);
  EXPECT_NE(plain, 100'000.0) << "otherwise this test shows nothing";
  RunningSum large;
  for (const double term : {1.0, 1e100, 1.0, -1e100}) large.add(term);
  EXPECT_EQ(large.value(), 2.0);
}

TEST(RunningSum, IsInfiniteIfATermIs) {
  RunningSum sum;
  sum.add(1);
  sum.add(std::numeric_limits<double>::infinity());
  sum.add(1);
  EXPECT_EQ(sum.value(), std::numeric_limits<double>::infinity());
}

TEST(RunningSum, ContinuesFromSavedState) {
  RunningSum sum;
  for (const double term : {1e16, 1.0, 1.0}) sum.add(term);
  Archive out;
  out(sum);
  RunningSum again;
  Archive in{out.bytes()};
  in(again);
  again.add(-1e16);
  EXPECT_EQ(again.value(), 2.0);
}

TEST(RepeatedSum, HasTheBitsOfALoop) {
  KeyedRandom random{1, Purpose::test};
  // Numbers with few bits give many ties.
  const auto draw = [&] {
    const std::uint64_t bits = random.below(std::uint64_t{2} << random.below(53));
    return std::ldexp(static_cast<double>(bits), -static_cast<int>(random.below(56)));
  };
  for (int trial = 0; trial < 20'000; ++trial) {
    const double first = draw(), term = draw();
    const std::uint64_t times = random.below(std::uint64_t{2} << random.below(12));
    double sum = first;
    for (std::uint64_t i = 0; i < times; ++i) sum += term;
    ASSERT_EQ(add_repeatedly(first, term, times), sum) << first << " + " << times << " * " << term;
  }
  EXPECT_EQ(add_repeatedly(0, 1, std::uint64_t{1} << 60), 0x1p53);
}

}  // namespace
}  // namespace stakemine::running_sum_test
