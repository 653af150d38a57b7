// SPDX-License-Identifier: Apache-2.0
// What differential privacy needs of training: clipped gradients, and batches and participants that are drawn
// independently.
#include "stakemine/core/error.hpp"

#include "learning/model/linear_regression.hpp"
#include "learning/training/clipping.hpp"
#include "learning/training/distributed_gradient.hpp"

#include <cmath>
#include <limits>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::learning::protected_training_test {
namespace {

using testing::DoubleNear;
using testing::ElementsAre;

// Rows (x, y) with the model y = w x + b. At w = b = 0, the gradient of a row is (−y x, −y).
const std::vector<double> kX{3, 0, 1}, kY{1, 2, 0};
LabelledRows rows() {
  return {{kX.data(), kX.size(), 1}, {}, kY};
}

TEST(Clipping, ScalesLongVectorsDownAndLeavesShortOnes) {
  std::vector<double> vector{3, 4};
  clip(vector, 5);
  EXPECT_THAT(vector, ElementsAre(3, 4));
  clip(vector, 1);
  EXPECT_THAT(vector, ElementsAre(DoubleNear(0.6, 1e-15), DoubleNear(0.8, 1e-15)));
  vector[0] = std::nan("");
  clip(vector, 1);
  EXPECT_THAT(vector, ElementsAre(0, 0));
}

TEST(Clipping, LimitsEachRecordByItself) {
  const LinearRegression model{{.l2 = 5}};
  const std::vector<double> parameters(2);
  std::vector<double> sum(2);
  ModelScratch scratch;
  clipped_gradient_sum(model, {1, 1}, parameters, rows(), 1, scratch, sum);
  // (−3, −1) is clipped to length 1, (0, −2) too, and (0, 0) stays.
  EXPECT_THAT(sum, ElementsAre(DoubleNear(-3 / std::sqrt(10), 1e-15), DoubleNear(-1 / std::sqrt(10) - 1, 1e-15)));
  clipped_gradient_sum(model, {1, 1}, parameters, rows(), std::numeric_limits<double>::infinity(), scratch, sum);
  EXPECT_THAT(sum, ElementsAre(-3, -3));
}

TEST(BatchShare, GivesTheGradientOfAllRowsOnAverage) {
  const DistributedGradient training{{.batch_share = 0.25}};
  const LinearRegression model{{}};
  const std::vector<double> parameters(2);
  std::vector<double> update(2), mean(2);
  ModelScratch scratch;
  constexpr Round kRounds = 20'000;
  for (Round round = 1; round <= kRounds; ++round) {
    training.compute_update({.model = model,
                             .shape = {1, 1},
                             .parameters = parameters,
                             .rows = rows(),
                             .round = round,
                             .random = KeyedRandom{1, Purpose::shard_shuffle, 1, round}},
                            scratch, update);
    for (std::size_t i = 0; i < mean.size(); ++i) mean[i] += update[i] / kRounds;
  }
  EXPECT_THAT(mean, ElementsAre(DoubleNear(-1, 0.05), DoubleNear(-1, 0.05)));
}

TEST(PoissonSampling, DrawsEachMinerAtItsRate) {
  const PoissonSampling sampling{{.by = RateBy::stake}};
  const std::vector<MinerIndex> able{0, 2, 3};
  const std::vector<std::uint64_t> stakes{1, 100, 2, 5};
  ClientDraw draw{.seed = 1, .able = able, .stakes = stakes, .count = 1};
  EXPECT_THAT(sampling.independent_rates(draw).value(), ElementsAre(0.125, 0.25, 0.625));
  std::vector<int> drawn(stakes.size());
  constexpr Round kRounds = 20'000;
  for (draw.round = 1; draw.round <= kRounds; ++draw.round)
    for (const MinerIndex miner : sampling.draw(draw)) ++drawn[miner];
  EXPECT_EQ(drawn[1], 0);
  EXPECT_NEAR(drawn[0], 0.125 * kRounds, 300);
  EXPECT_NEAR(drawn[3], 0.625 * kRounds, 300);
  draw.count = 4;
  EXPECT_THAT(sampling.independent_rates(draw).value(), ElementsAre(1, 1, 1)) << "the others have left during the run";
  draw.round = 0;
  EXPECT_THROW((void)sampling.draw(draw), UserError);
}

}  // namespace
}  // namespace stakemine::learning::protected_training_test
