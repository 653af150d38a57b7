// SPDX-License-Identifier: Apache-2.0
// Which updates the verification "overlap" finds wrong.
#include "stakemine/core/random.hpp"

#include "protocol/checks/overlap_verification.hpp"

#include <algorithm>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::protocol::overlap_test {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using Rows = std::vector<std::vector<double>>;

std::vector<std::size_t> wrong_of(const Rows& rows, double threshold) {
  std::vector<SentUpdate> updates;
  for (MinerIndex miner = 0; miner < rows.size(); ++miner) updates.push_back({miner, rows[miner]});
  return OverlapVerification{{.threshold = threshold}}.find_wrong(updates);
}

bool overlap_plainly(const std::vector<double>& a, const std::vector<double>& b, double threshold) {
  double both = 0, in_a = 0, in_b = 0;
  for (std::size_t i = 0; i < a.size(); ++i) {
    if (a[i] != 0) ++in_a;
    if (b[i] != 0) ++in_b;
    if (a[i] != 0 && b[i] != 0) ++both;
  }
  return both / std::max({in_a, in_b, 1.0}) >= threshold;
}

TEST(Overlap, DividesByTheLargerCountAndIncludesTheThreshold) {
  const Rows rows{{1, 2, 3, 4, 5, 0}, {-7, 9, 0, 0, 0, 1}};
  EXPECT_THAT(wrong_of(rows, 0.4), ElementsAre(1));
  EXPECT_THAT(wrong_of(rows, 0.41), IsEmpty());
}

TEST(Overlap, IgnoresUpdatesOfZerosAndOfTheSameMiner) {
  EXPECT_THAT(wrong_of({{0, 0}, {0, 0}, {1, 0}}, 0.01), IsEmpty());
  const std::vector<double> row{1, 0};
  EXPECT_THAT(OverlapVerification{{}}.find_wrong(std::vector<SentUpdate>{{4, row}, {4, row}, {2, row}}),
              ElementsAre(2));
}

TEST(Overlap, AgreesWithAComparisonOfAllPairs) {
  KeyedRandom random{3, Purpose::test};
  Rows rows(60, std::vector<double>(40));
  for (auto& row : rows)
    for (double& number : row) number = random.below(5) == 0 ? random.normal() : 0;
  std::vector<std::size_t> expected;
  for (std::size_t later = 0; later < rows.size(); ++later)
    if (std::ranges::any_of(std::span{rows}.first(later),
                            [&](const auto& earlier) { return overlap_plainly(earlier, rows[later], 0.45); }))
      expected.push_back(later);
  ASSERT_THAT(expected.size(), testing::AllOf(testing::Gt(5), testing::Lt(55)));
  EXPECT_EQ(wrong_of(rows, 0.45), expected);
}

}  // namespace
}  // namespace stakemine::protocol::overlap_test
