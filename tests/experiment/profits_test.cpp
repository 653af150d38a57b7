// SPDX-License-Identifier: Apache-2.0
// What miners and validators earn after their costs, and how it depends on their behaviour and identities.
#include "stakemine/experiment/simulate.hpp"

#include "experiment/run/population.hpp"

#include <string>

#include <fmt/core.h>
#include <gtest/gtest.h>

namespace stakemine::experiment::profits_test {
namespace {

struct Wanted {
  std::string behavior = R"("honest")", verification = R"({"type": "audit", "probability": 1})", identity = "{}";
  std::uint64_t identities = 1, rounds = 10;
};

// The first owner has 1 of 50 equal stakes, and works on one shard of fifty. A round pays 50 million units.
ExperimentConfig config_of(const Wanted& wanted) {
  return read_config_text(
      fmt::format(R"({{"seed": 4, "rounds": {}, "identity": {}, "protocol": {{"verification": {}}},
          "task": {{"type": "learning", "placement": {{"type": "coordinator", "shards": 500}}, "model": "softmax_regression",
                    "data": {{"type": "make_classification", "n_samples": 800, "n_features": 4, "random_state": 3, "test_share": 0.3}},
                    "training": {{"type": "distributed_gradient", "learning_rate": 0.5}}}},
          "miners": [{{"name": "owner", "stake": 100, "identities": {}, "behavior": {}, "work_cost": 20000}},
                     {{"name": "others", "count": 49, "stake": 100, "work_cost": 20000}}],
          "incentives": {{"emission_per_epoch": 50000000, "reward": "work"}},
          "report": {{"attack_baselines": false, "split_pairs": 0}}, "runtime": {{"threads": 1}}}})",
                  wanted.rounds, wanted.identity, wanted.verification, wanted.identities, wanted.behavior),
      "test.json");
}

// The owner's sum of a column.
double owners(const Wanted& wanted, std::vector<double> HolderTable::*column) {
  const ExperimentConfig config = config_of(wanted);
  return sum_by_owner(config, "owner", simulate(config).holders.*column).at(0);
}

TEST(Profits, AreStakeAndPayMinusTheCostsOfWork) {
  const double pay = owners({}, &HolderTable::pay);
  EXPECT_EQ(pay, 10 * 1'000'000);
  EXPECT_EQ(owners({}, &HolderTable::profit), pay - 10 * 10 * 20'000);
  EXPECT_EQ(owners({.identity = R"({"registration_cost": 0.001})", .identities = 2}, &HolderTable::profit),
            pay - 10 * 10 * 20'000 - 2 * 1'000'000);
}

TEST(Profits, LazyMinersPayForTheWorkThatTheyReallyDo) {
  const std::string never = R"({"type": "audit", "probability": 1e-12})";
  const double pay = 10 * 1'000'000;
  EXPECT_EQ(owners({.behavior = R"("free_rider")", .verification = never}, &HolderTable::profit), pay);
  EXPECT_NEAR(owners({.behavior = R"({"type": "lazy", "share": 0.25})", .verification = never}, &HolderTable::profit),
              pay - 0.25 * 10 * 10 * 20'000, 1e-3);
}

// In its honest rounds, an intermittent attacker works on all of its rows, so that audits find nothing wrong.
TEST(Profits, IntermittentMinersWorkInTheirHonestRounds) {
  for (const char* behavior : {"free_rider", "lazy", "copier"}) {
    const ExperimentConfig config = config_of(
        {.behavior = fmt::format(R"({{"type": "intermittent", "behavior": "{}", "after_rounds": 4}})", behavior)});
    const RunResult result = simulate(config);
    for (const RoundRecord& round : result.rounds)
      EXPECT_EQ(*round["wrong_results"], round.round <= 4 ? 0 : 1) << behavior << " in round " << round.round;
    EXPECT_EQ(result.holders.failed_checks.at(0), 6U);
    EXPECT_EQ(result.holders.pay.at(0), 4 * 1'000'000);
  }
}

// With several identities, an owner gets more of the paid checks if all identities are equally likely to be drawn.
TEST(Profits, CheckersDrawnByStakeMakeIdentitiesUseless) {
  const auto gain = [](const char* checkers) {
    const std::string verification = fmt::format(R"({{"type": "majority", "checkers": "{}"}})", checkers);
    return owners({.verification = verification, .identities = 10, .rounds = 40}, &HolderTable::pay) /
               owners({.verification = verification, .rounds = 40}, &HolderTable::pay) -
           1;
  };
  EXPECT_GT(gain("identity"), 1.5);
  EXPECT_NEAR(gain("stake"), 0, 0.15);
}

TEST(Profits, VotesOfManyCheckersTakeTwoRequests) {
  const ExperimentConfig config = config_of(
      {.verification = R"({"type": "majority", "copies": 50, "agreement": 0.667, "checkers": "stake"})", .rounds = 2});
  const RunResult result = simulate(config);
  EXPECT_EQ(result.summary.verification->accepted, 2 * 50U);
  EXPECT_EQ(result.summary.verification->results, 2 * 50 * 34U) << "more than two thirds of 50 must agree";
  for (const RoundRecord& round : result.rounds) EXPECT_EQ(round.requests, 2U);
}

// 128 votes are drawn among 50 miners. A single cheat wins nearly all of them with 90 % of the stake, and none with 2
// %.
TEST(Profits, VotesGoByStakeIfThereAreMoreThanMiners) {
  const ExperimentConfig config =
      config_of({.behavior = R"("free_rider")",
                 .verification = R"({"type": "majority", "copies": 128, "agreement": 0.667, "checkers": "stake"})",
                 .rounds = 1});
  const VerificationReport small = simulate(config).summary.verification.value();
  EXPECT_EQ(small.accepted, 50U);
  EXPECT_EQ(small.accepted_wrong, 0U);
  const RunResult large = simulate(edit_config(config, {{{"miners", "0", "stake"}, 44100}}));
  EXPECT_EQ(large.summary.verification->accepted_wrong, 50U);
}

}  // namespace
}  // namespace stakemine::experiment::profits_test
