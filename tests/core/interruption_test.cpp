// SPDX-License-Identifier: Apache-2.0
#include "core/interruption.hpp"
#include "core/tree_sum.hpp"

#include <array>
#include <thread>

#include <gtest/gtest.h>

namespace stakemine::interruption_test {
namespace {

TEST(Interruption, ThrowsWhereTheThreadsWorkWasAbandoned) {
  std::atomic<bool> abandoned{false};
  EXPECT_NO_THROW(interruption_point()) << "not interruptible";
  const Interruptible interruptible{&abandoned};
  EXPECT_NO_THROW(interruption_point());
  abandoned = true;
  EXPECT_THROW(interruption_point(), Interrupted);
  {
    const Interruptible to_the_end{nullptr};
    EXPECT_NO_THROW(interruption_point()) << "the innermost scope counts";
  }
  EXPECT_THROW(interruption_point(), Interrupted);
  std::thread{[] { EXPECT_NO_THROW(interruption_point()) << "another thread's work"; }}.join();
}

TEST(Interruption, EndsSumsOfVectors) {
  std::atomic<bool> abandoned{false};
  const Interruptible interruptible{&abandoned};
  std::size_t terms = 0;
  std::array<double, 2> sum{};
  EXPECT_THROW(tree_sum(1000, sum, [&](std::size_t, std::span<double>) { abandoned = ++terms >= 20; }), Interrupted);
  EXPECT_EQ(terms, 24U) << "to the end of a leaf";
}

}  // namespace
}  // namespace stakemine::interruption_test
