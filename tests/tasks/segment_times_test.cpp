// SPDX-License-Identifier: Apache-2.0
#include "tasks/own/segment_times.hpp"

#include <algorithm>
#include <random>

#include <gtest/gtest.h>

namespace stakemine::tasks::segment_times_test {
namespace {

// Each sample is off by up to 20 %, and one in fifty takes five times as long.
std::vector<double> estimate(const std::vector<double>& true_s) {
  std::mt19937 random{1};
  std::vector<std::vector<double>> passes_s(6, true_s);
  for (std::vector<double>& pass : passes_s)
    for (double& time_s : pass) {
      time_s *= 0.8 + 0.004 * static_cast<double>(random() % 101);
      if (random() % 50 == 0) time_s *= 5;
    }
  return segment_times_s(passes_s, true_s.size());
}

TEST(SegmentTimes, NoiseLeavesEqualShardsEqual) {
  const auto [least_s, most_s] = std::ranges::minmax(estimate(std::vector<double>(250, 1)));
  EXPECT_NEAR(least_s, 1, 0.03);
  EXPECT_NEAR(most_s, 1, 0.03);
}

TEST(SegmentTimes, TheNoiseOfFreeShardsDoesNotSpreadASlowOne) {
  constexpr double kTick_s = 1e-8;
  const std::vector<double> found_s = segment_times_s({{1, 0, kTick_s, 0, kTick_s, 0, kTick_s, 0},
                                                       {1, 0, 0, kTick_s, 0, kTick_s, 0, kTick_s},
                                                       {1, 0, 0, 0, 0, 0, 0, 0}},
                                                      8);
  EXPECT_NEAR(found_s.front(), 1, 1e-6);
}

TEST(SegmentTimes, ASlowShardAndASlowPartRemain) {
  std::vector<double> true_s(256, 1);
  std::fill_n(true_s.begin(), 64, 3);
  true_s[201] = 50;
  const std::vector<double> found_s = estimate(true_s);
  for (std::size_t shard = 0; shard < true_s.size(); ++shard)
    EXPECT_NEAR(found_s[shard] / true_s[shard], 1, 0.2) << shard;
}

TEST(SegmentTimes, ExactMeasurementsStayAsTheyAre) {
  for (const std::vector<double>& times_s : std::vector<std::vector<double>>{{7}, {0, 0}, {0, 4, 2, 1, 1}})
    EXPECT_EQ(segment_times_s({times_s, times_s, times_s}, 7), times_s);
}

}  // namespace
}  // namespace stakemine::tasks::segment_times_test
