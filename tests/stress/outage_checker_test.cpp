// SPDX-License-Identifier: Apache-2.0
// Sound histories with retries and with miners that come back, and a planted bug for each of their laws.
#include "stress/round_checker_fixture.hpp"

namespace stakemine::stress::checker::round_checker_test {
namespace {

constexpr const char* kAllAttempts = "a shard gets all its attempts";
constexpr const char* kDoesNotIdle = "a miner that is back does not idle";

// A partition ends the only chunk. The round waits for the miner, which then repeats it.
class ReturnChecker : public RoundChecker {
 protected:
  ReturnChecker() {
    changes_ = {"/task/shards=1", R"(/miners=[{"name": "a"}])", "/incentives={}",
                R"(/faults={"partitions": [{"groups": ["a"], "from": 1, "until": 100}]})",
                R"(/protocol={"deadline": 3, "reassign": 1, "dispatch": {"heartbeat": true}})"};
    tables_ = {
        .history = {{1, 0, 0, 1, 0, 0.5, 1.5, kNoTime, 4, lost}, {}}, .rounds = {{0, 1, 0}}, .miners = {{2, 1e9}}};
    repeat_at(100.5);
    expect_sound();
  }
  void repeat_at(double sent_s) {
    row(1) = {1, 0, 0, 1, sent_s, sent_s + 0.5, sent_s + 1.5, sent_s + 2, sent_s + 2, counted};
    tables_.rounds[0].virtual_time_s = sent_s + 2;
  }
  void end_without_retry() { tables_ = {.history = {row(0)}, .rounds = {{4, 1, 1}}, .miners = {{1, 0}}}; }
};

TEST_F(ReturnChecker, CatchesARoundThatDoesNotWaitForTheEndOfASilence) {
  end_without_retry();
  expect_caught("law 4 (waits), round 1, miner 0", kAllAttempts);
  changes_.emplace_back(R"(/faults/churn=[{"from": 50}])");  // This crash makes the silence endless.
  expect_sound();
}

TEST_F(ReturnChecker, CatchesAShardThatIsNeverSent) {
  changes_.emplace_back("/task/shards=2");
  tables_.rounds[0] = {102.5, 2, 1};
  expect_caught("law 4", kAllAttempts);
}

TEST_F(ReturnChecker, CatchesAMinerThatIdlesAfterItsSilence) {
  repeat_at(101.5);
  expect_caught("law 4 (waits), round 1, miner 0", kDoesNotIdle);
  changes_.emplace_back("/protocol/dispatch/queue=guided");
  expect_caught("law 4 (waits), round 1, miner 0", kDoesNotIdle);
}

TEST_F(ReturnChecker, CatchesAChunkForASilentMiner) {
  row(1).sent_s = 99;
  expect_caught("law 4", "a miner gets no chunk");
}

// Miner 1 does the only shard of each round, and the second round begins after 2 s.
TEST_F(RoundChecker, CatchesAPenaltyForASilenceThatHasCostNoWork) {
  constexpr const char* kOwnFaults = "a miner loses stake only for its own faults";
  const auto with_pause = [&](const std::string& period) {
    changes_ = {"/rounds=2", "/task/shards=1", R"(/miners=[{"name": "a"}, {"name": "b"}])",
                R"(/protocol={"deadline": 1.5, "dispatch": {"heartbeat": true}})",
                R"(/faults={"churn": [{"groups": ["a"], "effect": "pause", )" + period + "}]}"};
  };
  tables_ = {.history = {{1, 1, 0, 1, 0, 0.5, 1.5, 2, 2, counted}, {2, 1, 0, 1, 2, 2.5, 3.5, 4, 4, counted}},
             .rounds = {{2, 1, 0}, {4, 1, 0}},
             .miners = {{0, 0, 0.5}, {2, 2e9, 1}}};
  with_pause(R"("from": 0.4)");
  EXPECT_THAT(violations(), testing::Not(testing::Contains(testing::HasSubstr(kOwnFaults))));
  for (const char* const period : {R"("from": 0.6)", R"("from": 2.1)", R"("from": 0, "until": 1.9)"}) {
    with_pause(period);
    expect_caught("law 7", kOwnFaults);
  }
}

TEST_F(ReturnChecker, CatchesAFirstChunkForASilentMinerWhileAnotherIsHeard) {
  changes_.insert(changes_.end(), {"/task/shards=2", R"(/miners=[{"name": "a"}, {"name": "b"}])"});
  tables_ = {
      .history = {{1, 0, 0, 1, 10, kNoTime, kNoTime, kNoTime, 13, lost}, {1, 1, 1, 1, 10, 10.5, 11.5, 12, 12, counted}},
      .rounds = {{13, 2, 1}},
      .miners = {{1, 0}, {1, 1e9}}};
  expect_caught("law 4", "a miner gets no chunk");
}

TEST_F(ReturnChecker, CatchesAMinerThatIsCalledLateBehindACut) {
  row(0).outcome = late;
  expect_caught("law 4", "is not called late");
}

TEST_F(ReturnChecker, CatchesAPathWithoutTheComputingBeforeTheCut) {
  changes_.insert(changes_.end(), {"/task/shards=2", "/protocol/reassign=0", "/faults/partitions/0/from=3"});
  tables_ = {.history = {{1, 0, 0, 1, 0, 0.5, 1.5, 2, 2, counted}, {1, 0, 1, 1, 2, 2.5, 3.5, kNoTime, 6, lost}},
             .rounds = {{6, 2, 1}},
             .miners = {{2, 1e9}},
             .paths = {{.miner = 0, .shards = 2, .download_s = 1, .compute_s = 1.5, .upload_s = 0.5, .timeout_s = 3}}};
  expect_sound();
  tables_.paths[0].compute_s = 0.4;
  expect_caught("the books", "has its computing");
}

TEST_F(ReturnChecker, CatchesAResultThatAShortCutDestroys) {
  changes_.emplace_back("/faults/partitions/0/until=2");
  repeat_at(4.5);
  expect_caught("law 4", "shorter than the deadline loses no work");
  expect_caught("law 4", "given up only at its deadline");
}

TEST_F(ReturnChecker, CatchesAResultThatTravelsDuringAShortCut) {
  changes_.emplace_back(R"(/faults/partitions=[{"groups": ["a"], "from": 1.75, "until": 3.75}])");
  tables_ = {.history = {{1, 0, 0, 1, 0, 0.5, 1.5, 4, 4, counted}}, .rounds = {{4, 1, 0}}, .miners = {{1, 1e9}}};
  expect_sound();
  changes_.emplace_back("/faults/partitions/0/until=3.9");
  expect_caught("law 3", "no message crosses a cut");
  changes_.emplace_back(R"(/faults/partitions=[{"groups": ["a"], "from": 3, "until": 5}])");
  expect_caught("law 3", "no message crosses a cut");
}

// Miner 0 restarts twice, and delivers at its third attempt. Meanwhile, miner 1 computes its own shard.
class RetryChecker : public RoundChecker {
 protected:
  RetryChecker() {
    changes_ = {"/task/shards=2", R"(/miners=[{"name": "a"}, {"speed": 1e8}])", "/incentives={}",
                R"(/faults/churn=[{"groups": ["a"], "from": 1, "until": 1.51},
                                  {"groups": ["a"], "from": 3, "until": 3.51}])",
                R"(/protocol={"deadline": 20, "reassign": 1, "dispatch": {}})"};
    tables_ = {.history = {{1, 1, 1, 1, 0, 0.5, 10.5, 11, 11, counted},
                           {1, 0, 0, 1, 0, 0.5, kNoTime, kNoTime, 2, down},
                           {1, 0, 0, 1, 2, 2.5, kNoTime, kNoTime, 4, down},
                           {1, 0, 0, 1, 4, 4.5, 5.5, 6, 6, counted}},
               .rounds = {{11, 2, 0}},
               .miners = {{2, 5e8}, {10, 5e8}}};
    expect_sound();
  }
};

TEST_F(RetryChecker, CatchesAnExtraAttemptWithPlainRetries) {
  changes_.emplace_back("/protocol/dispatch/plain_retries=true");
  expect_caught("law 4", "every attempt counts");
  changes_.emplace_back("/protocol/reassign=2");
  expect_sound();
}

TEST_F(RetryChecker, CatchesARetryThatTheConfigForbids) {
  changes_.emplace_back("/protocol/reassign=0");
  expect_caught("law 4", "returns no more often");
}

TEST_F(RetryChecker, CatchesAShardThatIsGivenUpWithARetryLeft) {
  tables_.history.pop_back();
  tables_.rounds[0].lost_shards = 1;
  tables_.miners = {{1, 0}, {10, 1e9}};
  expect_sound();
  changes_.emplace_back("/protocol/reassign=2");
  expect_caught("law 4", kAllAttempts);
}

TEST_F(RetryChecker, CatchesAMinerThatIsBarredAfterTwoRestarts) {
  row(3) = {1, 1, 0, 1, 11, 11.5, 21.5, 22, 22, counted};
  tables_.rounds[0].virtual_time_s = 22;
  expect_caught("law 4 (waits), round 1, miner 0", kDoesNotIdle);
  changes_.emplace_back("/protocol/dispatch/queue=guided");
  expect_caught("law 4 (waits), round 1, miner 0", kDoesNotIdle);
}

}  // namespace
}  // namespace stakemine::stress::checker::round_checker_test
