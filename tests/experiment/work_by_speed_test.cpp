// SPDX-License-Identifier: Apache-2.0
// Work by nominal and measured speed, the time that a mismatch costs, and quotas of rounds with changed weights.
#include "experiment/changed_run.hpp"

#include <vector>

#include <gmock/gmock.h>

namespace stakemine::experiment::small_network::work_by_speed_test {
namespace {

using testing::ElementsAre;

// The miners with most stake are the slowest. Messages take 0.04 s of each round.
constexpr const char* kSpeeds = R"({"seed": 1, "rounds": 3,
    "task": {"type": "synthetic", "shards": 800, "shard_work": "1 Gflop", "shard_size": 0, "result_size": 0},
    "miners": [{"name": "rich", "count": 50, "stake": 3, "speed": "1 Gflop/s"},
               {"name": "fast", "count": 50, "stake": 1, "speed": "3 Gflop/s"}],
    "allocation": {"type": "largest_remainder", "weighting": "equal"}})";

RunResult run(const Changes& changes) {
  return simulate(changed(kSpeeds, changes));
}

std::vector<double> column(const RunResult& result, const char* name) {
  std::vector<double> values;
  values.reserve(result.rounds.size());
  for (const RoundRecord& round : result.rounds) values.push_back(round[name].value_or(-1));
  return values;
}

auto near(const std::vector<double>& values, double tolerance = 1e-4) {
  return testing::Pointwise(testing::DoubleNear(tolerance), values);
}

TEST(WorkBySpeed, ByStakeLosesTheTimeOfTheMismatch) {
  const RunResult result = run({"/allocation/weighting=stake"});
  EXPECT_THAT(column(result, "duration_s"), near({12.04, 12.04, 12.04}));
  EXPECT_THAT(column(result, "mismatch_s"), near({8, 8, 8}, 1e-12));
  EXPECT_NEAR(result.summary.metrics.at(protocol::MetricId{"mismatch_s"}.index()).value_or(0), 24, 1e-12);
}

TEST(WorkBySpeed, MeasuredSpeedsCountFromTheSecondRound) {
  const RunResult result = run({"/allocation/speed=measured"});
  EXPECT_THAT(column(result, "duration_s"), near({8.04, 4.04, 4.04}));
  EXPECT_THAT(column(result, "mismatch_s"), near({4, 0, 0}));
  EXPECT_NEAR(result.miners.quota.at(0), 8 + 4 + 4, 1e-4);
}

TEST(WorkBySpeed, NominalSpeedsMultiplyTheWeights) {
  const RunResult equal = run({"/allocation/speed=nominal"});
  EXPECT_THAT(column(equal, "duration_s"), near({4.04, 4.04, 4.04}));
  EXPECT_THAT(column(equal, "mismatch_s"), ElementsAre(0, 0, 0));
  EXPECT_EQ(equal.summary.allocation, "largest_remainder by equal and nominal speed");
  EXPECT_THAT(run({"/allocation/speed=nominal", "/allocation/weighting=stake"}).miners.shards, testing::Each(24));
  EXPECT_THAT(run({"/allocation/speed=nominal", "/miners/0/cores=4", "/miners/0/background=0.25"}).miners.shards,
              testing::Each(24));
}

TEST(WorkBySpeed, AMissingUpdateCountsTwiceTheTimeWaited) {
  // In the first round, one miner does 30 shards in 10 s, and the other misses the deadline of 20 s.
  const RunResult result = run({"/allocation/speed=measured", "/rounds=2", "/task/shards=60", "/miners/0/count=1",
                                "/miners/1/count=1", "/protocol/deadline=20 s"});
  EXPECT_THAT(result.miners.shards, ElementsAre(30 + 12, 30 + 48));
}

TEST(WorkBySpeed, AMinerThatJoinsHasTheMedianSpeed) {
  const RunResult result =
      run({"/allocation/speed=measured", "/rounds=2", "/task/shards=120",
           R"(/miners=[{"speed": {"type": "explicit", "values": [1e9, 2e9, 7e9]}},
                                            {"name": "late", "speed": 1e12}])",
           "/protocol/deadline=1 h", R"(/faults/churn=[{"groups": ["late"], "until": "1 s", "effect": "leave"}])"});
  EXPECT_THAT(result.miners.shards, ElementsAre(50, 60, 110, 20));
}

TEST(WorkBySpeed, MeasurementsSurviveAnInterruption) {
  const ExperimentConfig config =
      changed(kSpeeds, {"/allocation/speed=measured", "/rounds=8", "/task/shards=150", "/miners/0/slowdown=lognormal"});
  const RunResult whole = simulate(config);
  for (const Round round : {1U, 4U}) {
    const RunResult resumed = resumed_after(round, config);
    EXPECT_EQ(resumed.summary.digest, whole.summary.digest);
    EXPECT_EQ(resumed.miners.quota, whole.miners.quota);
  }
}

TEST(WorkBySpeed, NominalSpeedsWorkWithoutSynchronousRounds) {
  const RunResult result = run(asynchronous(100) + Changes{"/allocation/speed=nominal"});
  EXPECT_NEAR(result.summary.virtual_time_s, 3 * 4.04, 1e-3);
  EXPECT_THAT(column(result, "mismatch_s"), testing::Each(-1)) << "nobody waits for the slowest miner";
}

TEST(Mismatch, FollowsTheStakesAndIsAbsentIfMinersHoldTheData) {
  const RunResult result =
      run({"/allocation/weighting=stake", R"(/incentives/withdrawals=[{"group": "rich", "round": 1}])"});
  EXPECT_THAT(column(result, "mismatch_s"), near({8, 0, 0}, 1e-12));
  EXPECT_THAT(column(run_with({"/rounds=1"}), "mismatch_s"), ElementsAre(-1));
}

Changes second_group_leaves(const std::string& from) {
  return {"/protocol/deadline=1 h", R"(/faults/churn=[{"groups": ["fast"], "effect": "leave", "from": )" + from + "}]"};
}

TEST(Quota, LeavesOutTheRoundsInWhichAMinerHasLeft) {
  const RunResult result = run(second_group_leaves("8"));
  EXPECT_THAT((std::vector{result.miners.quota.front(), result.miners.quota.back()}), near({8 + 16 + 16, 8}));
  EXPECT_EQ(run(second_group_leaves("0") + asynchronous(5)).miners.quota.back(), 0);
}

TEST(Quota, DrawsClientsAmongThoseThatArePresent) {
  const RunResult result =
      run_with(second_group_leaves("0") + Changes{R"(/miners=[{"count": 4}, {"name": "fast", "count": 6}])",
                                                  "/task/training/clients_per_round=2"});
  EXPECT_NEAR(4 * result.miners.quota.front(), static_cast<double>(result.summary.work_total), 1e-9);
  EXPECT_EQ(result.miners.quota.back(), 0);
}

TEST(Quota, FollowsReputationsThatAllocateWork) {
  const RunResult result =
      run({"/miners/1/behavior=free_rider", R"(/protocol/verification={"type": "audit", "probability": 1})",
           R"(/protocol/reputation={"rule": "consecutive", "applies_to": ["allocation"]})"});
  EXPECT_LT(result.miners.shards.back(), 20U);
  EXPECT_NEAR(result.miners.quota.back(), static_cast<double>(result.miners.shards.back()), 2);
}

}  // namespace
}  // namespace stakemine::experiment::small_network::work_by_speed_test
