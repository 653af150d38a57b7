// SPDX-License-Identifier: Apache-2.0
// Miners that have left, have lost their stake or are in jail get no work and no pay, in both modes. Settings that
// silently do nothing get a warning.
#include "experiment/config/config_warnings.hpp"
#include "experiment/small_network.hpp"

#include <gmock/gmock.h>

namespace stakemine::experiment::small_network::presence_test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

/// Miners 10 to 14 are away for the whole run.
Changes five_are_gone() {
  return {R"(/miners=[{"name": "a", "count": 10}, {"name": "gone", "count": 5}])", "/protocol/deadline=10 s",
          R"(/faults/churn=[{"type": "window", "effect": "leave", "groups": ["gone"]}])"};
}

/// Miners 10 and 11 have nearly all stake, and withdraw it after the first round.
Changes whales_withdraw() {
  return {R"(/miners=[{"name": "a", "count": 10, "stake": 1}, {"name": "whale", "count": 2, "stake": 1000}])",
          R"(/incentives/withdrawals=[{"group": "whale", "round": 1}])"};
}

TEST(Presence, NobodyWaitsForMinersThatHaveLeft) {
  for (const Changes& more : std::vector<Changes>{{}, {"/task/training/clients_per_round=4"}, central_data()}) {
    const RunResult result = run_with(five_are_gone() + more);
    EXPECT_NEAR(result.summary.virtual_time_s, 0.8, 0.03);
    EXPECT_EQ(sum_from(10, result.miners.shards), 0U);
    EXPECT_EQ(result.totals["lost_shards"].count(), 0U);
  }
  for (const char* exchange : {"/exchange=all_reduce", "/exchange=all_gather", "/exchange=gossip"})
    EXPECT_LT(run_with(five_are_gone() + Changes{exchange}).summary.virtual_time_s, 20) << exchange;
}

TEST(Presence, MinersThatHaveLeftDoNotChangeHowCheckersAreDrawn) {
  const Changes checked{R"(/task={"type": "synthetic", "shards": 12})", "/allocation=largest_remainder",
                        R"(/protocol/verification={"type": "majority", "copies": 7, "checkers": "stake"})"};
  const RunResult alone = run_with(Changes{R"(/miners=[{"count": 3}])", "/protocol/deadline=1000 s"} + checked);
  const RunResult with_absent =
      run_with(five_are_gone() + checked + Changes{"/miners/0/count=3", "/protocol/deadline=1000 s"});
  EXPECT_EQ(alone.totals["lost_shards"].count(), 0U);
  EXPECT_EQ(with_absent.totals["lost_shards"].count(), 0U);
}

TEST(Presence, ClientsAreDrawnAmongThoseThatArePresent) {
  const RunResult fixed = run_with(five_are_gone() + Changes{"/task/training/clients_per_round=4"});
  EXPECT_EQ(fixed.totals["results"].count(), 20 * 4U);
  const RunResult independent = run_with(
      five_are_gone() + Changes{"/task/training/clients_per_round=12", "/task/training/client_sampling=poisson"});
  EXPECT_EQ(independent.totals["results"].count(), 20 * 10U) << "too few are left, so all of them work";
}

TEST(Presence, HiddenParticipantsKeepTheRatesOfTheAccounting) {
  const Changes hidden{"/task/training/clients_per_round=6", "/task/training/client_sampling=poisson",
                       R"(/privacy={"unit": "miner", "clip": 1, "noise_multiplier": 1, "noise_by": "coordinator"})"};
  const RunResult some = run_with(five_are_gone() + hidden);
  const RunResult all = run_with(five_are_gone() + hidden + Changes{"/faults/churn=[]"});
  EXPECT_EQ(sum_from(10, some.miners.results), 0U);
  for (std::size_t miner = 0; miner < 10; ++miner) EXPECT_EQ(some.miners.results[miner], all.miners.results[miner]);
}

TEST(Presence, SecureAggregationFormsItsRoundOfThoseThatArePresent) {
  const Changes secure{R"(/privacy={"unit": "miner", "clip": 1, "secure_aggregation": {}})"};
  EXPECT_EQ(run_with(five_are_gone() + secure).totals["given_up"].count(), 0U);
  const RunResult too_few =
      run_with(five_are_gone() + secure +
               Changes{"/miners/0/count=2", "/faults/churn/0/until=25 s", "/privacy/secure_aggregation/colluding=0"});
  EXPECT_EQ(too_few.totals["given_up"].count(), 3U) << "each lasts a deadline, and then the others are back";
}

TEST(Presence, LostWorkIsNotGivenToMinersThatHaveLeftMeanwhile) {
  const RunResult result = run_with(
      central_data() +
      Changes{"/rounds=1", "/protocol/deadline=10 s", "/protocol/reassign=1",
              R"(/miners=[{"name": "crashes"}, {"name": "leaves"}, {"name": "stays"}])",
              R"(/faults/churn=[{"groups": ["crashes"]}, {"groups": ["leaves"], "effect": "leave", "from": "1 s"}])"});
  EXPECT_EQ(result.totals["lost_shards"].count(), 0U);
  EXPECT_LT(result.summary.virtual_time_s, 11);
}

TEST(Presence, WorkAndPayFollowTheStakesOfTheMoment) {
  const Changes sampled{"/task/training/clients_per_round=2", "/task/training/client_sampling=stake"};
  // With equal weights, an update that is under way would count although its miner has withdrawn.
  const Changes by_stake{"/aggregation/weighting=stake"};
  for (const Changes& more : {sampled, asynchronous(1) + central_data(), asynchronous(1) + sampled + by_stake}) {
    const RunResult result = run_with(whales_withdraw() + more);
    const std::uint64_t shards = sum_from(10, result.miners.shards);
    EXPECT_EQ(result.rounds.front()["shards"], static_cast<double>(shards)) << "only their first round counts";
    // The asynchronous runs are one window, in which all shards earn alike.
    const std::uint64_t due = more == sampled ? kToken : 20 * kToken * shards / sum_from(0, result.miners.shards);
    EXPECT_NEAR(static_cast<double>(sum_from(10, result.miners.reward)), static_cast<double>(due), 1);
    EXPECT_EQ(sum_from(0, result.miners.reward), 20 * kToken);
    EXPECT_EQ(result.summary.rounds_without_update, 0U);
  }
  const RunResult all = run_with(whales_withdraw());
  EXPECT_EQ(sum_from(10, all.miners.results), 2U) << "their updates would count nothing";
  const RunResult by_rows = run_with(whales_withdraw() + Changes{"/aggregation/weighting=samples"});
  EXPECT_EQ(sum_from(10, by_rows.miners.results), 2 * 20U) << "stake has no meaning in this network";
}

TEST(Presence, AsynchronousMinersInJailGetNoWork) {
  for (const int buffer : {1, 5}) {
    const Changes jail =
        asynchronous(buffer) + Changes{"/rounds=60", R"(/miners=[{"count": 10}, {"behavior": "infinite"}])",
                                       R"(/incentives/slashing={"invalid_result": 0.1, "jail_rounds": 1000})"};
    const RunResult result = run_with(jail);
    EXPECT_EQ(result.summary.money.flows.offences, 1U);
    EXPECT_LE(result.miners.results[10], 2U);
    EXPECT_GT(run_with(jail + Changes{"/incentives/slashing/jail_rounds=5"}).summary.money.flows.offences, 1U);
  }
}

TEST(Presence, AsynchronousMinersWorkAgainWhenTheyAreBack) {
  const Changes away =
      asynchronous(1) +
      Changes{"/rounds=100", R"(/faults/churn=[{"from": "0.1 s", "until": "1100 s", "effect": "leave"}])"};
  for (const char* deadline : {"/protocol/deadline=1 s", "/protocol/deadline=2000 s"})
    for (const Changes& data : {Changes{}, central_data()})
      EXPECT_NEAR(run_with(away + data + Changes{deadline}).summary.virtual_time_s, 1100.32, 0.01) << deadline;
}

TEST(Presence, AsynchronousMinersTakeOverTheShardsOfThoseThatHaveLeft) {
  const Changes synthetic = asynchronous(10) + Changes{R"(/task={"type": "synthetic", "shards": 30})"};
  const RunResult result = run_with(five_are_gone() + synthetic);
  EXPECT_EQ(result.totals["shards"].count(), 20 * 30U);
  EXPECT_EQ(result.summary.virtual_time_s, run_with(synthetic).summary.virtual_time_s);
}

TEST(Presence, AsynchronousRunsSayThatNobodyIsLeft) {
  for (const std::string effect : {"crash", "leave"})
    for (const char* deadline : {"/protocol/deadline=1 s", "/protocol/deadline=30 s", "/protocol/deadline=1e6 s"}) {
      const RunResult result =
          run_with(asynchronous(1) + Changes{"/rounds=2000", deadline, R"(/task={"type": "synthetic", "shards": 10})",
                                             R"(/faults/churn=[{"type": "lifetime", "mean": "1 s"}])",
                                             "/faults/churn/0/effect=" + effect});
      EXPECT_THAT(result.summary.failure, HasSubstr("no miner can work any more")) << effect << deadline;
    }
}

TEST(Presence, AsynchronousChangesOfThePlanDoNotDependOnThreads) {
  const Changes changing =
      asynchronous(3) + central_data() +
      Changes{"/rounds=100", "/protocol/deadline=0.3 s", "/incentives/compound=true",
              R"(/faults/churn=[{"type": "exponential", "up": "0.5 s", "down": "0.2 s", "effect": "leave"}])"};
  SimulateOptions options;
  options.lp_size = 2;
  EXPECT_EQ(simulate(config_with(changing + Changes{"/runtime/threads=3"}), options).summary.digest,
            run_with(changing).summary.digest);
}

std::vector<std::string> warnings_with(const Changes& changes) {
  return config_warnings(config_with(changes));
}

TEST(Warnings, NameABufferThatTurnsFeaturesOff) {
  EXPECT_THAT(warnings_with(asynchronous(1)), IsEmpty());
  EXPECT_THAT(warnings_with(asynchronous(1) + Changes{"/aggregation=centered_clipping"}), IsEmpty());
  const Changes by_similarity{"/incentives/reward=work_times_quality"};
  EXPECT_THAT(warnings_with(asynchronous(1) + by_similarity), ElementsAre(HasSubstr("/protocol/asynchronous/buffer")));
  EXPECT_THAT(warnings_with(asynchronous(5) + by_similarity), IsEmpty());
}

TEST(Warnings, NameAnEpochThatTheRunDoesNotFinish) {
  EXPECT_THAT(run_with({"/incentives/rounds_per_epoch=360"}).summary.warnings,
              ElementsAre(HasSubstr("/incentives/rounds_per_epoch is 360")));
  EXPECT_THAT(warnings_with({"/incentives/rounds_per_epoch=11"}), ElementsAre(HasSubstr("the last 9 of 20 rounds")));
  EXPECT_THAT(warnings_with({"/incentives/rounds_per_epoch=10"}), IsEmpty());
}

}  // namespace
}  // namespace stakemine::experiment::small_network::presence_test
