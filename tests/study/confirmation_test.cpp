// SPDX-License-Identifier: Apache-2.0
#include "study/confirmation.hpp"

#include <cmath>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::study::confirmation_test {
namespace {

TEST(Confirmation, CountsEverySeed) {
  const auto of = [](const std::vector<double>& margins) { return evidence_of(margins); };
  EXPECT_EQ(of({5, 6, 7}), Evidence::held);
  EXPECT_EQ(of({1, 2, 3}), Evidence::undecided);  // 2 ± 2.48
  EXPECT_EQ(of({1, 2, -4}), Evidence::refuted);
  EXPECT_EQ(of({5, 6, 7, NAN}), Evidence::refuted);
}

TEST(Confirmation, AddsSeedsInDoubtAndGivesASaferCandidateNewOnes) {
  using Ranges = std::vector<std::pair<std::uint64_t, std::uint64_t>>;
  Ranges tested;
  const auto test = [&](SeedRange seeds) {
    tested.emplace_back(seeds.first, seeds.count);
    return seeds.first == 1 ? Evidence::undecided : Evidence::held;
  };
  EXPECT_EQ(confirm({1, 6}, 20, test, [] { return true; }), Evidence::held);
  EXPECT_EQ(tested, (Ranges{{1, 6}, {1, 12}, {1, 20}, {21, 6}}));
  EXPECT_EQ(confirm({1, 6}, 20, test), Evidence::undecided);
}

}  // namespace
}  // namespace stakemine::study::confirmation_test
