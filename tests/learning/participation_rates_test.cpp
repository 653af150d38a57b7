// SPDX-License-Identifier: Apache-2.0
#include "learning/training/participation_rates.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::learning::participation_rates_test {
namespace {

using ::testing::DoubleEq;
using ::testing::ElementsAre;
using ::testing::Optional;

TEST(ParticipationRates, AreProportionalUpToTheMaximum) {
  const std::vector<double> weights{0, 1, 10, 3};
  EXPECT_THAT(participation_rates(weights, 0.7, 1),
              Optional(ElementsAre(0, DoubleEq(0.05), DoubleEq(0.5), DoubleEq(0.15))));
  EXPECT_THAT(participation_rates(weights, 1.8, 1), Optional(ElementsAre(0, DoubleEq(0.2), 1, DoubleEq(0.6))));
  EXPECT_THAT(participation_rates(weights, 0.9, 0.3), Optional(ElementsAre(0, DoubleEq(0.3), 0.3, 0.3)));
}

TEST(ParticipationRates, DoNotExistIfTooFewMinersHaveWeight) {
  const std::vector<double> weights{0, 1, 10, 3};
  EXPECT_EQ(participation_rates(weights, 3.1, 1), std::nullopt);
  EXPECT_EQ(participation_rates(weights, 1, 0.3), std::nullopt);
  EXPECT_EQ(participation_rates({}, 1, 1), std::nullopt);
}

}  // namespace
}  // namespace stakemine::learning::participation_rates_test
