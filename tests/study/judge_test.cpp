// SPDX-License-Identifier: Apache-2.0
#include "study/judge/judge.hpp"

#include <cmath>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::study::judge_test {
namespace {

using Ranges = std::vector<std::pair<std::uint64_t, std::uint64_t>>;

// A candidate whose margin and faults are functions of the seed.
struct Scripted final : CandidateSource {
  JudgeRules given{.has_rare_faults = true, .max_seeds = 320};
  std::function<double(std::uint64_t)> margin = [](std::uint64_t seed) { return seed % 2 == 0 ? 1.0 : 1.1; };
  std::function<unsigned(std::uint64_t)> unobserved = [](std::uint64_t) { return 1U; };
  int safer_ones = 0;
  Ranges tested;
  Ruling last = Ruling::untested;

  JudgeRules rules() override { return given; }
  void record(Ruling ruling) override { last = ruling; }
  bool fall_back() override { return safer_ones-- > 0; }
  std::optional<Sample> measure(SeedRange seeds, Hardware /*hardware*/) override {
    tested.emplace_back(seeds.first, seeds.count);
    Sample sample;
    std::vector<Observation> runs;
    for (std::uint64_t seed = seeds.first; seed < seeds.end(); ++seed) {
      runs.push_back({margin(seed)});
      sample.runs.push_back({.unobserved_faults = unobserved(seed)});
    }
    sample.constraints = {Constraint::of({"margin", config::Condition::Comparison::at_least, 0}, runs)};
    return sample;
  }

  void expect(Ruling ruling, std::uint64_t seeds, Judge judge = {}) {
    EXPECT_TRUE(judge.decide(*this, {5, 5}));
    EXPECT_EQ(last, ruling);
    EXPECT_EQ(tested.back().second, seeds);
  }
};

TEST(Judge, CountsEverySeed) {
  const auto of = [](const std::vector<double>& margins) { return ruling_on(margins); };
  EXPECT_EQ(of({5, 6, 7}), Ruling::confirmed);
  EXPECT_EQ(of({1, 2, 3}), Ruling::by_chance);  // 2 ± 2.48
  EXPECT_EQ(of({1, 2, -4}), Ruling::refuted);
  EXPECT_EQ(of({5, 6, 7, NAN}), Ruling::refuted);
}

TEST(Judge, NeedsTheSeedsOfItsTable) {
  const JudgeRules all{.has_rare_faults = true, .tests_margin = true, .max_seeds = 320};
  EXPECT_EQ(fewest_new_seeds(all, {.has_unobserved_fault = true}), 320U);
  EXPECT_EQ(fewest_new_seeds({.max_seeds = 20}, {.has_unobserved_fault = true}), 160U);
  EXPECT_EQ(fewest_new_seeds(all, {.has_varied = true}), 40U);
  EXPECT_EQ(fewest_new_seeds({.has_rare_faults = true, .max_seeds = 25}, {}), 25U);
  EXPECT_EQ(fewest_new_seeds({.tests_margin = true}, {.has_varied = true}), 20U);
  EXPECT_EQ(fewest_new_seeds({}, {.has_varied = true}), 10U);
  EXPECT_EQ(fewest_new_seeds({}, {}), 3U);
  EXPECT_EQ(fewest_new_seeds({.has_rare_faults = true, .is_at_boundary = false}, {.has_varied = true}), 1U);
}

TEST(Judge, WaitsForEachFaultHoweverNoisyTheSeedsAre) {
  Scripted noisy;
  noisy.unobserved = [](std::uint64_t seed) { return seed == 7 ? 1U : 3U; };
  noisy.expect(Ruling::confirmed, 320);
  noisy.given.max_seeds = 80;
  noisy.expect(Ruling::rare_fault, 80);
  noisy.unobserved = [](std::uint64_t seed) { return seed == 7 ? 1U : 2U; };
  noisy.expect(Ruling::confirmed, 40);
}

TEST(Judge, NeedsManySeedsToRuleOutAKnownLoss) {
  Judge judge;
  judge.learn_misses({{{.margins = {0.001, -0.019}}}, {{.unobserved_faults = 1}, {.unobserved_faults = 0}}});
  // A fault loses 2 %, and the limit is 0.1 %. By the rule of three, 60 seeds without a fault are enough.
  Scripted steady;
  steady.margin = [](std::uint64_t) { return 0.001; };
  steady.expect(Ruling::confirmed, 80, judge);
  steady.margin = [](std::uint64_t) { return 0.0001; };
  steady.expect(Ruling::rare_fault, 320, judge);
  steady.margin = [](std::uint64_t) { return 0.0; };
  steady.expect(Ruling::confirmed, 160, judge);
}

TEST(Judge, GivesTheLastCandidateAllSeeds) {
  Scripted unlucky;
  unlucky.margin = [](std::uint64_t seed) { return seed == 6 ? -10.0 : 1.0; };
  unlucky.expect(Ruling::confirmed, 320);
}

TEST(Judge, AddsSeedsInDoubtAndGivesASaferCandidateNewOnes) {
  Scripted close;
  close.given = {.is_at_boundary = false};
  close.margin = [](std::uint64_t seed) { return seed < 25 && seed % 2 == 0 ? -1.0 : 1.1; };
  close.unobserved = [](std::uint64_t) { return 0U; };
  close.safer_ones = 1;
  close.expect(Ruling::confirmed, 5);
  EXPECT_EQ(close.tested, (Ranges{{5, 5}, {5, 10}, {5, 20}, {25, 5}}));
}

TEST(Judge, DoubtsAnOwnRuleWhoseSeedsAllAgree) {
  Scripted user_rule;
  user_rule.given = {.has_own_rule = true};
  user_rule.unobserved = [](std::uint64_t) { return 0U; };
  user_rule.expect(Ruling::confirmed, 10);
  user_rule.margin = [](std::uint64_t) { return 1.0; };
  user_rule.expect(Ruling::same_draws, 5);
}

}  // namespace
}  // namespace stakemine::study::judge_test
