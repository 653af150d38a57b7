// SPDX-License-Identifier: Apache-2.0
#include "study/judge/figure_estimate.hpp"

#include <gtest/gtest.h>

namespace stakemine::study::figure_estimate_test {
namespace {

FigureEstimate of_seeds(const std::vector<double>& values, RunFacts facts = {.has_random_draws = true}) {
  std::vector<Observation> runs;
  runs.reserve(values.size());
  for (const double value : values) runs.push_back({value, runs.size(), facts});
  return estimate_figure({}, runs);
}

TEST(FigureEstimate, ARateIsTotalWorkOverTotalTimeInEachSetting) {
  // Each run does one job, in 10 s or in 30 s. The other setting does one job a second.
  std::vector<Observation> runs{{1.0 / 10, 1, {.time_s = 10}}, {1.0 / 30, 2, {.time_s = 30}}};
  EXPECT_DOUBLE_EQ(estimate_figure({FigureKind::rate}, runs).value, 2.0 / 40);
  runs.insert(runs.end(), {{1, 1, {}, 1}, {1, 2, {}, 1}});
  EXPECT_DOUBLE_EQ(estimate_figure({FigureKind::rate}, runs).value, (2.0 / 40 + 1) / 2);
}

TEST(FigureEstimate, OneSeedDecidesOnlyWithoutRandomDraws) {
  EXPECT_FALSE(is_clearly_more(of_seeds({100}), of_seeds({1})));
  EXPECT_FALSE(is_clearly_more(of_seeds({5}), of_seeds({1, 2, 1, 2, 1})));
  EXPECT_TRUE(is_clearly_more(of_seeds({1.02}, {}), of_seeds({1}, {})));
  EXPECT_FALSE(is_clearly_more(of_seeds({1.005}, {}), of_seeds({1}, {})));
}

TEST(FigureEstimate, OneSeedDecidesFarOutsideTheSpreadOfSeveral) {
  const FigureEstimate several = of_seeds({60, 61, 62, 61, 61});
  EXPECT_TRUE(is_clearly_more(of_seeds({610}), several));
  EXPECT_TRUE(is_clearly_more(several, of_seeds({6})));
  EXPECT_FALSE(is_clearly_more(of_seeds({100}), several));
  EXPECT_FALSE(is_clearly_more(of_seeds({610}, {.has_random_draws = true, .unobserved_faults = 0}), several));
}

TEST(FigureEstimate, SamplesThatDoNotOverlapNeedFourSeeds) {
  EXPECT_FALSE(is_clearly_more(of_seeds({3, 3, 900}), of_seeds({2, 2, 2})));
  EXPECT_TRUE(is_clearly_more(of_seeds({3, 3, 3, 900}), of_seeds({2, 2, 2, 2})));
  EXPECT_FALSE(is_clearly_more(of_seeds({2, 2, 2, 2}), of_seeds({3, 3, 3, 900})));
}

}  // namespace
}  // namespace stakemine::study::figure_estimate_test
