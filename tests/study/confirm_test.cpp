// SPDX-License-Identifier: Apache-2.0
#include "study/judge/confirm.hpp"

#include "study/judge/run_share.hpp"
#include "study/judge/sweep_long_runs.hpp"

#include <cmath>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::study::confirm_test {
namespace {

// Has the given results in each test.
struct GivenResults final : Candidate {
  Constraint constraint{.holds = true};
  LongerRuns longer;
  NoisyRuns noisy;
  Ruling ruling = Ruling::untested;

  JudgeRules rules() override { return {.is_at_boundary = false}; }
  std::optional<Sample> measure(SeedRange seeds, Hardware /*hardware*/) override {
    return Sample{.constraints = {constraint}, .runs = std::vector<RunFacts>(seeds.count)};
  }
  void record(Ruling given) override { ruling = given; }
  bool fall_back() override { return false; }
  Ruling settle() override { return ruling; }
  LongerRuns repeat_for_longer() override { return longer; }
  NoisyRuns repeat_with_noise() override { return noisy; }

  Doubts doubts() {
    Judge judge;
    return confirm(*this, {.first = 5, .count = 5}, judge);
  }
};

TEST(Confirm, KeepsTheDoubtOfEachTest) {
  GivenResults candidate;
  EXPECT_TRUE(candidate.doubts().is_confirmed());

  candidate.longer.changes_answer = true;
  EXPECT_FALSE(candidate.doubts().is_confirmed());

  candidate.constraint.is_inconclusive = true;
  candidate.noisy.changes_answer = true;
  const Doubts doubts = candidate.doubts();
  EXPECT_EQ(doubts.ruling, Ruling::by_chance);
  EXPECT_TRUE(doubts.is_transient);
  EXPECT_TRUE(doubts.is_in_step);
}

TEST(Confirm, ConfirmsNothingIfATestHasNotRun) {
  GivenResults candidate;
  candidate.noisy.are_missing = true;
  EXPECT_FALSE(candidate.doubts().is_confirmed());
}

TEST(LongRunValue, ShiftsANegativeFigureAndScalesAPositiveOne) {
  const std::vector<FigureDrift> negative{{.path = "a", .short_value = -2, .long_value = -3}};
  EXPECT_DOUBLE_EQ(long_run_value(-2, negative), -3);
  const std::vector<FigureDrift> positive{{.path = "a", .short_value = 2, .long_value = 3}};
  EXPECT_DOUBLE_EQ(long_run_value(4, positive), 6);
}

// Sums the binomial probabilities of 0 to `misses` misses.
double chance_of_at_most(std::uint64_t misses, std::uint64_t runs, double share) {
  double term = std::pow(share, static_cast<double>(runs));
  double sum = term;
  for (std::uint64_t k = 1; k <= misses; ++k) {
    term *= static_cast<double>(runs - k + 1) / static_cast<double>(k) * (1 - share) / share;
    sum += term;
  }
  return sum;
}

TEST(RunShare, HasTheBoundsOfTheBinomialDistribution) {
  for (const std::uint64_t misses : {0U, 1U, 5U, 40U}) {
    const RunShare share{.runs = 320, .held = 320 - misses};
    EXPECT_NEAR(chance_of_at_most(misses, 320, share.lower_bound()), 0.005, 1e-8) << misses;
  }
  const RunShare share{.runs = 20, .held = 17};
  EXPECT_NEAR(1 - chance_of_at_most(2, 20, share.upper_bound()), 0.025, 1e-8);
}

TEST(RunShare, NamesTheFewestSeedsThatCanConfirmAShare) {
  EXPECT_EQ(fewest_seeds_for(0.95), 104U);
  EXPECT_EQ(fewest_seeds_for(0.99), 528U);
  EXPECT_GE((RunShare{.runs = 104, .held = 104}.lower_bound()), 0.95);
  EXPECT_LT((RunShare{.runs = 103, .held = 103}.lower_bound()), 0.95);
}

TEST(RunShare, ReachesAShareThatItHasExactly) {
  EXPECT_TRUE((RunShare{.runs = 10, .held = 9}.reaches(0.9)));
  EXPECT_FALSE((RunShare{.runs = 10, .held = 8}.reaches(0.9)));
}

}  // namespace
}  // namespace stakemine::study::confirm_test
