// SPDX-License-Identifier: Apache-2.0
#include "statistics/paired_intervals.hpp"

#include "stakemine/core/random.hpp"

#include <cmath>
#include <cstdint>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::statistics::paired_intervals_test {
namespace {

using Numbers = std::vector<double>;
using Labels = std::vector<std::uint32_t>;

void expect_interval(const std::optional<Interval>& interval, double middle, double margin) {
  EXPECT_NEAR(interval.value_or(Interval{-9, -9}).low, middle - margin, 1e-9);
  EXPECT_NEAR(interval.value_or(Interval{-9, -9}).high, middle + margin, 1e-9);
}

TEST(PairedIntervals, GroupedAucsCompareOnlyRowsOfTheSameGroup) {
  // The first scores order each group rightly, with differences of 1 and 0.25. The last group has one class.
  const Labels labels{0, 1, 0, 0, 1, 1, 1, 1};
  const Numbers first{8, 9, 1, 2, 3, 4, 0, 0};
  const Numbers second{2, 1, 5, 7, 6, 8, 9, 9};
  const std::vector<std::size_t> ends{2, 6, 8};
  const auto found = grouped_auc_difference(first, second, labels, ends).value_or(GroupedAucDifference{});
  EXPECT_NEAR(found.value, (0.5 * 1 + 1 * 0.25) / 1.5, 1e-12);
  // The single rows are 0.5 from this mean. The rows of the second group have the differences 0 and 0.5.
  const double error = std::sqrt(2 * 0.25 / 9 + 2 * 0.0625 * 4 / 9);
  EXPECT_NEAR(found.interval.value_or(Interval{}).low, 0.5 - student_quantile(2) * error, 1e-12);
}

TEST(PairedIntervals, OfAucsEqualDeLongsSumOverAllPairs) {
  constexpr std::size_t kEvents = 20;
  constexpr std::size_t kOthers = 50;
  KeyedRandom random{1, Purpose::test_split};
  Numbers first;
  Numbers second;
  Labels labels;
  for (std::size_t row = 0; row < kEvents + kOthers; ++row) {
    labels.push_back(row < kEvents ? 1 : 0);
    first.push_back(std::round(2 * (labels.back() + random.normal())));  // Whole numbers have ties.
    second.push_back(std::round(first.back() + 2 * random.normal()));
  }
  const auto order = [](double event, double other) {
    return event == other ? 0.5 : static_cast<double>(event > other);
  };
  Numbers of_events(kEvents);
  Numbers of_others(kOthers);
  for (std::size_t i = 0; i < kEvents; ++i)
    for (std::size_t j = 0; j < kOthers; ++j) {
      const double lead = order(first[i], first[kEvents + j]) - order(second[i], second[kEvents + j]);
      of_events[i] += lead / kOthers;
      of_others[j] += lead / kEvents;
    }
  const double error = std::hypot(standard_deviation(of_events).value_or(0) / std::sqrt(kEvents),
                                  standard_deviation(of_others).value_or(0) / std::sqrt(kOthers));
  expect_interval(paired_auc_interval(first, second, labels), mean(of_events), student_quantile(kEvents - 1) * error);
}

TEST(PairedIntervals, OfAucsRarelyClaimADifferenceOfEqualModels) {
  for (const std::size_t events : {2U, 5U, 30U}) {
    KeyedRandom random{events, Purpose::test_split};
    int claims = 0;
    for (int trial = 0; trial < 400; ++trial) {
      Numbers first;
      Numbers second;
      Labels labels;
      for (std::size_t row = 0; row < 100; ++row) {
        labels.push_back(row < events ? 1 : 0);
        const double risk = 1.5 * labels.back() + random.normal();
        first.push_back(risk + 0.5 * random.normal());
        second.push_back(risk + 0.5 * random.normal());
      }
      claims += paired_auc_interval(first, second, labels).value_or(Interval{1, 1}).contains(0) ? 0 : 1;
    }
    EXPECT_LE(claims, 28) << events;  // 20 are allowed for, with a standard deviation of 4
  }
}

TEST(PairedIntervals, OfAucsNeedMoreThanTwoRowsThatAgree) {
  const Numbers right{1, 2, 3, 4};
  const Numbers wrong{4, 3, 2, 1};
  EXPECT_TRUE(paired_auc_interval(right, wrong, Labels{0, 0, 1, 1}).value_or(Interval{1, 1}).contains(0));
  EXPECT_FALSE(paired_auc_interval(right, wrong, Labels{0, 0, 0, 1}));
}

TEST(PairedIntervals, OfSharesCountOnlyTheRowsThatDiffer) {
  Numbers first(98, 1);
  Numbers second(98, 1);
  for (std::size_t row = 0; row < 12; ++row) (row < 10 ? second : first)[row] = 0;
  expect_interval(paired_share_interval(first, second), 0.08, 1.959963984540054 * std::sqrt(13 - 0.64) / 100);
  EXPECT_FALSE(paired_share_interval({}, {}));
}

// The numbers are those of the example of diffpropci.mp in the R package PropCIs.
TEST(PairedIntervals, OfSharesEqualAPublishedExample) {
  Numbers first(160, 1);
  Numbers second(160, 1);
  for (std::size_t row = 0; row < 60; ++row) (row < 40 ? first : second)[row] = 0;
  const Interval interval = paired_share_interval(first, second).value_or(Interval{});
  EXPECT_NEAR(interval.low, -0.21601726, 1e-8);
  EXPECT_NEAR(interval.high, -0.03089632, 1e-8);
}

TEST(PairedIntervals, OfRootsLieAroundTheDifferenceOfTheRoots) {
  const Numbers first{8, 9, 10};
  const Numbers second{4, 4, 4};
  const double margin = student_quantile(2) / std::sqrt(3);
  expect_interval(paired_mean_interval(first, second), 5, margin);
  expect_interval(paired_root_interval(first, second), 1, margin / 5);
  expect_interval(paired_root_interval(Numbers{0, 0}, Numbers{0, 0}), 0, 0);
}

}  // namespace
}  // namespace stakemine::statistics::paired_intervals_test
