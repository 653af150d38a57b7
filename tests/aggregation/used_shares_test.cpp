// SPDX-License-Identifier: Apache-2.0
// Compares the reported shares of the rows that a rule used with figures worked out by hand.
#include "stakemine/aggregation/config.hpp"

#include "aggregation/aggregation_testing.hpp"
#include "aggregation/pre/pre_aggregators.hpp"
#include "aggregation/rule/distance_rules.hpp"
#include "aggregation/rule/location_rules.hpp"
#include "aggregation/rule/rules.hpp"
#include "aggregation/rule/trust_rules.hpp"

#include <memory>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::aggregation::used_shares_test {
namespace {

using ::testing::DoubleNear;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

std::vector<double> used_shares(const Aggregator& rule, const RowList& rows, double hostile,
                                std::vector<double> weights = {}) {
  if (weights.empty()) weights.assign(rows.size(), 1.0);
  const Matrix matrix = matrix_of(rows);
  const Aggregate combined = rule.aggregate({.rows = matrix.view(),
                                             .weights = weights,
                                             .hostile = {.amount = hostile},
                                             .diagnostics = Diagnostics::used_shares});
  return combined.used_shares;
}
auto about(double number) {
  return DoubleNear(number, 1e-9);
}

TEST(UsedShares, TrimmedMeanCountsCoordinatesThatAreNotCut) {
  EXPECT_THAT(used_shares(TrimmedMean{{}}, {{1}, {2}, {3}, {4}, {10}}, 1), ElementsAre(0, 1, 1, 1, 0));
  EXPECT_THAT(used_shares(TrimmedMean{{}}, {{1, 3}, {2, 1}, {3, 2}, {4, 9}}, 1), ElementsAre(0.5, 0.5, 1, 0));
  // Two rows are equal where one is cut, so half of each is used.
  EXPECT_THAT(used_shares(TrimmedMean{{}}, {{1}, {1}, {2}, {3}}, 1), ElementsAre(0.5, 0.5, 1, 0));
  EXPECT_THAT(used_shares(TrimmedMean{{}}, {{2}, {2}, {2}, {2}}, 1), ElementsAre(0.5, 0.5, 0.5, 0.5));
  // The row at the edge has weight 3, of which 1 is cut. A row that is not finite is not used.
  EXPECT_THAT(used_shares(TrimmedMean{{}}, {{1}, {5}, {kNaN}, {6}}, 1, {3, 2, 7, 1}),
              ElementsAre(about(2.0 / 3), 1, 0, 0));
}

TEST(UsedShares, ClosestToMedianPrefersTheLowestOfEqualRows) {
  EXPECT_THAT(used_shares(ClosestToMedian{}, {{1}, {2}, {3}, {4}, {10}}, 1), ElementsAre(1, 1, 1, 1, 0));
  EXPECT_THAT(used_shares(ClosestToMedian{}, {{1}, {2}, {3}, {4}, {5}}, 1), ElementsAre(1, 1, 1, 1, 0));
  EXPECT_THAT(used_shares(ClosestToMedian{}, {{0, 0}, {1, 5}, {9, 1}}, 1), ElementsAre(1, 0.5, 0.5));
}

TEST(UsedShares, SelectionRulesCountChosenRows) {
  const RowList line{{0}, {1}, {2}, {100}};
  EXPECT_THAT(used_shares(Krum{{}}, line, 1), ElementsAre(0, 1, 0, 0));
  EXPECT_THAT(used_shares(Krum{{}}, {{0}, {0}, {0}, {5}}, 1), ElementsAre(1, 1, 1, 0));  // replicas count as one row
  EXPECT_THAT(used_shares(MultiKrum{{}}, line, 1), ElementsAre(1, 1, 1, 0));
  EXPECT_THAT(used_shares(MultiKrum{{.select = 2.5}}, line, 1), ElementsAre(1, 1, 0.5, 0));
  EXPECT_THAT(used_shares(MinimumDiameter{}, line, 1), ElementsAre(1, 1, 1, 0));
  EXPECT_THAT(used_shares(MinimumDiameter{}, line, 1.5, {2, 2, 1, 1}), ElementsAre(1, 1, 0.5, 0));
  // Five of seven rows are selected; the median 3 and its two neighbours are averaged.
  EXPECT_THAT(used_shares(Bulyan{}, {{1}, {2}, {3}, {4}, {5}, {-90}, {90}}, 1), ElementsAre(0, 1, 1, 1, 0, 0, 0));
}

TEST(UsedShares, OtherRulesReportTheirFactors) {
  EXPECT_THAT(used_shares(CenteredClipping{{.radius = 1}}, {{0.5, 0}, {0, 4}, {kInfinity, 0}}, 0),
              ElementsAre(1, 0.25, 0));
  EXPECT_THAT(used_shares(TrustBootstrapped{{.root = {1, 0}}}, {{7, 0}, {-1, 0}, {3, 4}}, 0),
              ElementsAre(1, 0, about(0.6)));
  EXPECT_THAT(used_shares(Mean{}, {{1}, {2}, {kNaN}}, 0), ElementsAre(1, 1, 0));
  EXPECT_THAT(used_shares(CoordinateMedian{}, {{1}, {2}, {3}}, 1), IsEmpty());
  EXPECT_THAT(used_shares(GeometricMedian{{}}, {{1}, {2}, {3}}, 1), IsEmpty());
}

TEST(UsedShares, AfterStepsSharesReferToTheUpdates) {
  const auto with = [](std::unique_ptr<PreAggregator> step) {
    PreAggregation steps;
    steps.push_back(std::move(step));
    return with_steps(std::move(steps), std::make_unique<MultiKrum>(MultiKrum::Options{}));
  };
  const auto clipped = with(std::make_unique<NormClipping>(NormClipping::Options{.radius = 2}));
  EXPECT_THAT(used_shares(*clipped, {{kNaN}, {1}, {4}, {-2}}, 1), ElementsAre(0, 1, 0.5, 0));
  const auto mixed = with(std::make_unique<NearestNeighborMixing>());
  EXPECT_THAT(used_shares(*mixed, {{1}, {2}, {3}, {9}}, 1), IsEmpty());  // mixed rows have no single sender
}

}  // namespace
}  // namespace stakemine::aggregation::used_shares_test
