// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study/cell_summary.hpp"

#include <cmath>
#include <limits>

#include <gtest/gtest.h>

namespace stakemine::study::cell_summary_test {
namespace {

TrialRecord record(std::uint64_t trial, std::optional<double> value) {
  TrialRecord made;
  made.trial = trial;
  made.digest = "d";
  store_figure(made.figures, "time", value);
  return made;
}

// Two cells with the seeds 1, 2 and 3. Values of the second cell are higher by about 10.
const std::vector<Trial> kTrials{{0, 0, 1}, {0, 1, 2}, {0, 2, 3}, {1, 0, 1}, {1, 1, 2}, {1, 2, 3}};

std::vector<MeasureSummary> summarise(const std::vector<TrialRecord>& records, std::optional<std::uint64_t> baseline) {
  std::vector<FigureValues> values;
  for (const TrialRecord& one : records) values.push_back({one.figure("time")});
  return summarise_cells(kTrials, records, values, 2, 1, baseline, 5);
}

TEST(CellSummary, DifferencesArePairedBySeed) {
  const std::vector<TrialRecord> records{record(0, 100), record(1, 200), record(2, 300),
                                         record(3, 110), record(4, 211), record(5, 309)};
  const auto summaries = summarise(records, 0);
  EXPECT_EQ(summaries[0].count, 3U);
  EXPECT_EQ(summaries[0].mean, 200);
  EXPECT_EQ(*summaries[0].deviation, 100);
  EXPECT_FALSE(summaries[0].difference);
  EXPECT_EQ(summaries[1].mean, 210);
  EXPECT_EQ(summaries[1].pairs, 3U);
  EXPECT_DOUBLE_EQ(*summaries[1].difference, 10);
  // The differences are 10, 11 and 9, so s = 1 and t(2) = 4.30265 give ± 2.4841. Unpaired, it would be hundreds.
  EXPECT_NEAR(summaries[1].difference_student->high - 10, 4.3026527297 / std::sqrt(3.0), 1e-8);
  EXPECT_GE(summaries[1].difference_bootstrap->low, 10 - 2.69);
  EXPECT_LE(summaries[1].difference_bootstrap->high, 10 + 2.69);
}

TEST(CellSummary, MissingValuesAreIgnored) {
  const std::vector<TrialRecord> records{record(0, 100), record(1, std::nullopt),
                                         record(2, 300), record(3, std::numeric_limits<double>::quiet_NaN()),
                                         record(4, 211), record(5, 309)};
  const auto summaries = summarise(records, 0);
  EXPECT_EQ(summaries[0].count, 2U);
  EXPECT_EQ(summaries[1].count, 2U);
  EXPECT_EQ(summaries[1].pairs, 1U);
  EXPECT_EQ(*summaries[1].difference, 9);
  EXPECT_FALSE(summaries[1].difference_student);
}

TEST(CellSummary, RoundingErrorsAreNotDifferences) {
  const double one_way = 0.1 + 0.2 + 0.3, other_way = 0.3 + 0.2 + 0.1;
  ASSERT_NE(one_way, other_way);
  const auto alike = summarise(std::vector{record(0, one_way), record(1, 1), record(3, other_way), record(4, 1)}, 0);
  EXPECT_EQ(*alike[1].difference, 0);
  const auto close = summarise(std::vector{record(0, 1), record(3, 1 + 1e-12)}, 0);
  EXPECT_NEAR(*close[1].difference, 1e-12, 1e-15) << "small, but larger than a rounding error";
}

TEST(CellSummary, WithoutABaselineThereAreNoDifferences) {
  const auto summaries = summarise(std::vector{record(0, 1), record(4, 2)}, std::nullopt);
  EXPECT_EQ(summaries[1].count, 1U);
  EXPECT_FALSE(summaries[1].difference);
  EXPECT_FALSE(summaries[1].student);
}

}  // namespace
}  // namespace stakemine::study::cell_summary_test
