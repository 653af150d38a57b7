// SPDX-License-Identifier: Apache-2.0
// Runs that train in another way than their config suggests say so, and the remedy that they name works.
#include "experiment/small_network.hpp"

#include <gmock/gmock.h>

namespace stakemine::experiment::small_network::training_warnings_test {
namespace {

using testing::HasSubstr;
using testing::Not;

std::string warnings_with(const Changes& changes) {
  const std::vector<std::string> all = run_with(changes).summary.warnings;
  return std::accumulate(all.begin(), all.end(), std::string{});
}

// All ten answer equally often, so each has a tenth of the buffers.
TEST(ShiftedWeights, ASmallBufferCountsHeads) {
  const Changes skewed{R"(/miners=[{"count": 4, "stake": 23.5}, {"count": 6}])", "/rounds=50"};
  EXPECT_THAT(
      warnings_with(skewed + asynchronous(1)),
      testing::ContainsRegex("4 largest miners have 40.0 % of the aggregation weight instead of 94.0 %.*/buffer"));
  EXPECT_THAT(warnings_with(skewed + central_data() + asynchronous(1) + Changes{"/task/placement/shards=100"}),
              HasSubstr("of one buffer"));
  EXPECT_THAT(warnings_with(skewed + asynchronous(10)), Not(HasSubstr("aggregation weight")));
  EXPECT_THAT(warnings_with(asynchronous(1)), Not(HasSubstr("aggregation weight")));
}

TEST(ShiftedWeights, OneMinerWithoutWeightCountsInFull) {
  const Changes dust{R"(/miners=[{"count": 10, "stake": 1000}, {"stake": 0.001}])", "/rounds=44"};
  EXPECT_THAT(warnings_with(dust + asynchronous(1)), HasSubstr("/protocol/asynchronous/buffer"));
  EXPECT_THAT(warnings_with(dust + asynchronous(5)), Not(HasSubstr("aggregation weight")));
}

TEST(ShiftedWeights, ASmallBufferIgnoresReputations) {
  const Changes audited{R"(/miners=[{"count": 6}, {"count": 4, "behavior": "free_rider"}])", "/rounds=300",
                        R"(/protocol/verification={"type": "audit", "probability": 0.5})",
                        R"(/protocol/reputation={"applies_to": ["aggregation"]})"};
  EXPECT_THAT(warnings_with(central_data() + audited + asynchronous(1)), HasSubstr("of one buffer"));
}

TEST(ShiftedWeights, ClientsThatAreDrawnByStakeAreComparedWithStake) {
  for (const std::string sampling : {"stake", "poisson"}) {
    const Changes drawn{R"(/miners=[{"count": 90}, {"stake": 10}])", "/rounds=60",
                        "/task/training/clients_per_round=10", "/task/training/client_sampling=" + sampling};
    EXPECT_THAT(warnings_with(drawn), Not(HasSubstr("aggregation weight")));
    EXPECT_THAT(warnings_with(drawn + Changes{"/aggregation/weighting=equal"}), Not(HasSubstr("aggregation weight")));
  }
}

TEST(ShiftedWeights, AUniformDrawOfFewClientsWeakensALargeOne) {
  EXPECT_THAT(warnings_with({R"(/miners=[{"count": 9}, {"stake": 50}])", "/task/training/clients_per_round=3"}),
              HasSubstr("(`clients_per_round`)"));
}

TEST(ShiftedWeights, TheLuckOfFewDrawsIsNoShift) {
  EXPECT_THAT(
      warnings_with({R"(/miners=[{"count": 200, "stake": {"type": "uniform", "minimum": 9, "maximum": 11}}])",
                     "/rounds=3", "/task/training/clients_per_round=2", "/task/training/client_sampling=stake"}),
      Not(HasSubstr("aggregation weight")));
}

TEST(CancelledAttack, IsNamedIfItsStrengthChangesNothing) {
  for (const std::string classes : {"2", "3"}) {
    const Changes attack{R"(/miners=[{"count": 8}, {"count": 2, "behavior": "small_deviation"}])", "/rounds=3",
                         "/task/data/n_classes=" + classes};
    const double harm = run_with(attack + Changes{"/miners/1/behavior/scale=1000"}).summary.train_loss.value() -
                        run_with(attack).summary.train_loss.value();
    EXPECT_EQ(harm < 1e-9, classes == "2");
    EXPECT_EQ(warnings_with(attack).find("cannot move this model") != std::string::npos, classes == "2");
  }
}

}  // namespace
}  // namespace stakemine::experiment::small_network::training_warnings_test
