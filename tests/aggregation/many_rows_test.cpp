// SPDX-License-Identifier: Apache-2.0
// With many rows, quantiles come from a histogram. The oracle sorts each coordinate.
#include "aggregation/aggregation_testing.hpp"
#include "aggregation/rule/rules.hpp"

#include <algorithm>
#include <numeric>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::aggregation::many_rows_test {
namespace {

void expect_trimmed_mean_of_sorted_entries(const Weighted& input) {
  constexpr int kCut = 1234;
  const Aggregate found = combine(TrimmedMean{{}}, input, {.amount = kCut});
  ASSERT_EQ(found.result.size(), input.rows.front().size());
  for (std::size_t column = 0; column < found.result.size(); ++column) {
    std::vector<double> entries;
    for (std::size_t row = 0; row < input.rows.size(); ++row)
      entries.insert(entries.end(), static_cast<std::size_t>(input.weights[row]), input.rows[row][column]);
    std::ranges::sort(entries);
    const double sum = std::accumulate(entries.begin() + kCut, entries.end() - kCut, 0.0);
    EXPECT_NEAR(found.result[column], sum / (input.total() - 2 * kCut), 1e-12) << column;
  }
}

TEST(ManyRows, TheTrimmedMeanEqualsThatOfSortedEntries) {
  Weighted input = random_rows(9000, 11, 1);
  expect_trimmed_mean_of_sorted_entries(input);
  std::ranges::fill(input.weights, 1);
  expect_trimmed_mean_of_sorted_entries(input);
}

}  // namespace
}  // namespace stakemine::aggregation::many_rows_test
