// SPDX-License-Identifier: Apache-2.0
#include "study/judge.hpp"

#include <cmath>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::study::judge_test {
namespace {

TEST(Confirmation, CountsEverySeed) {
  const auto of = [](const std::vector<double>& margins) { return evidence_of(margins); };
  EXPECT_EQ(of({5, 6, 7}), Evidence::held);
  EXPECT_EQ(of({1, 2, 3}), Evidence::undecided);  // 2 ± 2.48
  EXPECT_EQ(of({1, 2, -4}), Evidence::refuted);
  EXPECT_EQ(of({5, 6, 7, NAN}), Evidence::refuted);
}

TEST(Confirmation, NeedsManySeedsToRuleOutARareLoss) {
  const auto of_equal = [](std::size_t seeds, double margin, std::optional<double> worst_miss) {
    return evidence_despite_rare_losses(std::vector(seeds, margin), worst_miss);
  };
  // A fault loses 2 %, and the limit is 0.1 %. By the rule of three, 60 seeds without a fault are enough.
  EXPECT_EQ(of_equal(50, 0.001, -0.019), Evidence::undecided);
  EXPECT_EQ(of_equal(70, 0.001, -0.019), Evidence::held);
  EXPECT_EQ(of_equal(320, 0.0001, -0.0199), Evidence::undecided);
  EXPECT_EQ(of_equal(80, 0.001, std::nullopt), Evidence::undecided);
  EXPECT_EQ(of_equal(80, 0, -0.02), Evidence::undecided);
  EXPECT_EQ(of_equal(160, 0, -0.02), Evidence::held);
  EXPECT_EQ(of_equal(160, -0.001, -0.02), Evidence::refuted);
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
}  // namespace stakemine::study::judge_test
