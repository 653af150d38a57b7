// SPDX-License-Identifier: Apache-2.0
#include "stakemine/statistics/statistics.hpp"

#include "stakemine/core/random.hpp"

#include <cmath>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::statistics::statistics_test {
namespace {

const std::vector<double> kSample{5.1, 4.9, 5.6, 5.8, 6.0, 4.4, 5.0};

TEST(Statistics, MeanMedianAndDeviation) {
  EXPECT_DOUBLE_EQ(mean(kSample), 36.8 / 7);
  EXPECT_EQ(median(kSample), 5.1);
  EXPECT_EQ(median(std::vector{4.0, 1.0, 3.0, 2.0}), 2.5);
  EXPECT_NEAR(*standard_deviation(kSample), 0.5652643713553945, 1e-14);
  EXPECT_FALSE(standard_deviation(std::vector{1.0}));
}

TEST(Statistics, StudentQuantilesAgreeWithTables) {
  // From numerical integration of the density; the first four digits are also in Student's tables.
  const std::pair<std::uint64_t, double> table[] = {{1, 12.7062047362},  {2, 4.3026527297},   {3, 3.1824463053},
                                                    {4, 2.7764451052},   {5, 2.5705818356},   {9, 2.2621571628},
                                                    {10, 2.2281388520},  {30, 2.0422724563},  {100, 1.9839715185},
                                                    {200, 1.9718962236}, {201, 1.9718365068}, {1000, 1.9623390808}};
  for (const auto& [degrees, quantile] : table) EXPECT_NEAR(student_quantile(degrees), quantile, 2e-9) << degrees;
  EXPECT_NEAR(student_quantile(1'000'000'000), 1.959963984540054, 1e-8);
}

TEST(Statistics, StudentInterval) {
  const auto interval = student_interval(kSample);
  ASSERT_TRUE(interval);
  EXPECT_NEAR(interval->low, 4.73436050661916, 1e-9);
  EXPECT_NEAR(interval->high, 5.779925207666555, 1e-9);
  EXPECT_FALSE(student_interval(std::vector{1.0}));
}

TEST(Statistics, BootstrapDependsOnlyOnTheKey) {
  const auto one = bootstrap_interval(kSample, {1, 2, 3}), same = bootstrap_interval(kSample, {1, 2, 3});
  ASSERT_TRUE(one);
  EXPECT_EQ(one->low, same->low);
  EXPECT_EQ(one->high, same->high);
  EXPECT_NE(one->low, bootstrap_interval(kSample, {1, 2, 4})->low);
  EXPECT_FALSE(bootstrap_interval(std::vector{1.0}, {}));
  const auto constant = bootstrap_interval(std::vector{0.1, 0.1, 0.1}, {});
  EXPECT_EQ(constant->low, 0.1);
  EXPECT_EQ(constant->high, 0.1);
}

TEST(Statistics, TheWidenedBootstrapCoversTheMeanOfFiveValues) {
  int plain = 0, widened = 0;
  for (std::uint64_t trial = 0; trial < 1000; ++trial) {
    KeyedRandom random{6, Purpose::test, trial};
    std::vector<double> sample(5);
    for (double& value : sample) value = random.normal();
    plain += bootstrap_interval(sample, {6, trial, 0})->contains(0) ? 1 : 0;
    widened += widened_bootstrap_interval(sample, {6, trial, 0})->contains(0) ? 1 : 0;
  }
  EXPECT_LT(plain, 880);
  EXPECT_NEAR(widened, 950, 25);
}

TEST(Statistics, BootstrapOfTwoValuesIsTheirRange) {
  // The means are 0, ½ and 1 with probabilities ¼, ½ and ¼, so the 2.5 % quantiles are the outer values.
  const auto interval = bootstrap_interval(std::vector{0.0, 1.0}, {7, 0, 0});
  EXPECT_EQ(interval->low, 0);
  EXPECT_EQ(interval->high, 1);
}

TEST(Statistics, IntervalsHaveTheirNominalCoverage) {
  // 1,000 samples of 20 normal values with mean 3. Student's interval covers 95 %, the percentile bootstrap slightly
  // less. Four standard errors of a share of 1,000 are 2.8 %.
  int student = 0, bootstrap = 0;
  for (std::uint64_t trial = 0; trial < 1000; ++trial) {
    KeyedRandom random{5, Purpose::test, trial};
    std::vector<double> sample(20);
    for (double& value : sample) value = 3 + random.normal();
    student += student_interval(sample)->contains(3) ? 1 : 0;
    bootstrap += bootstrap_interval(sample, {5, trial, 0})->contains(3) ? 1 : 0;
  }
  EXPECT_NEAR(student, 950, 28);
  EXPECT_NEAR(bootstrap, 930, 35);
}

TEST(ShareInterval, AgreesWithPublishedFigures) {
  // Wilson's intervals for 0 of 10 and 50 of 100 cases.
  EXPECT_NEAR(share_interval(0, 10).low, 0, 1e-12);
  EXPECT_NEAR(share_interval(0, 10).high, 0.2775, 5e-5);
  EXPECT_NEAR(share_interval(1, 10).low, 1 - 0.2775, 5e-5);
  EXPECT_NEAR(share_interval(0.5, 100).low, 0.4038, 5e-5);
  EXPECT_NEAR(share_interval(0.5, 100).high, 0.5962, 5e-5);
}

TEST(StudentInterval, StaysPositiveForAPositiveQuantity) {
  const std::vector<double> skewed{1, 2, 60};  // The plain interval is 21 ± 83.9.
  constexpr double kNoLimit = 1e300;
  EXPECT_LT(student_interval(skewed, {-kNoLimit, kNoLimit})->low, -60);
  EXPECT_NEAR(student_interval(skewed, {0, kNoLimit})->low, 21 * std::exp(-83.91 / 21), 1e-3);
  EXPECT_EQ(student_interval(skewed, {0, 100})->high, 100);
}

TEST(AucInterval, IsWideForFewEventsAndStaysAScore) {
  EXPECT_LT(auc_interval(0.91, 2, 100).low, 0.55);
  EXPECT_LT(auc_interval(1, 5, 100).low, 0.9);
  EXPECT_EQ(auc_interval(1, 5, 100).high, 1);
  // With many rows it is 1.96 standard errors of Hanley and McNeil, here 0.0049, to each side.
  EXPECT_NEAR(auc_interval(0.8, 3000, 47000).low, 0.8 - 1.96 * 0.0049, 5e-4);
}

}  // namespace
}  // namespace stakemine::statistics::statistics_test
