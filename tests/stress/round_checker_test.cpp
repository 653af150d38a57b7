// SPDX-License-Identifier: Apache-2.0
// Sound histories, worked out from the manual, and a planted bug for each law.
#include "stress/round_checker_fixture.hpp"

namespace stakemine::stress::checker::round_checker_test {
namespace {

TEST_F(RoundChecker, ASoundHistoryExercisesEveryLaw) {
  expect_sound();
  EXPECT_THAT(check().exercised, testing::SizeIs(7));
}

TEST_F(RoundChecker, CatchesWaitsThatDoNotFollowFromTheHistory) {
  const PathRow sound{.miner = 2, .shards = 3, .download_s = 0.5, .compute_s = 0.5, .timeout_s = 4};
  PathRow& path = tables_.paths.emplace_back(sound);
  expect_sound();
  path.timeout_s = 3;
  expect_caught("the books, round 1", "add up");
  path.votes_s = 1;
  expect_caught("the books, round 1", "only validators vote");
  path = {.miner = 2, .shards = 3, .download_s = 0.5, .compute_s = 4.5};
  expect_caught("the books, round 1, miner 2", "has the computing");
  path = sound;
  path.miner = 0;
  expect_caught("the books, round 1, miner 0", "the miner that ended each wait");
}

TEST_F(RoundChecker, CatchesWaitsThatBlameTheWrongTransfer) {
  changes_ = {"/protocol/quorum=0.3"};
  end_at_first_update();
  tables_.paths = {{.miner = 0, .shards = 3, .download_s = 0.5, .compute_s = 2, .upload_s = 0.5}};
  expect_sound();
  tables_.paths = {{.miner = 0, .shards = 3, .download_s = 1, .compute_s = 2}};
  expect_caught("the books, round 1, miner 0", "the download lies before");
  tables_.paths = {{.miner = 0, .shards = 3, .queue_s = 0.01, .download_s = 0.49, .compute_s = 2, .upload_s = 0.5}};
  expect_caught("the books, round 1, miner 0", "explain the times of the messages");
}

TEST_F(RoundChecker, CatchesAnUpdateThatArrivesBeforeItIsDone) {
  row(0).arrived_s = row(0).ended_s = 2;
  expect_caught("law 1 (cause), round 1, miner 0", "in order");
}

TEST_F(RoundChecker, CatchesARingThatStartsBeforeItsMembersAreKnown) {
  changes_ = {R"(/task={"type": "timing", "parameters": 1, "step_time": 1})", "/exchange=all_reduce"};
  tables_ = {.history = {{1, 0, 0, 1, 0, 0, 1, 5, 5, counted},
                         {1, 1, 1, 1, 0, 0, kNoTime, kNoTime, 5, late},
                         {1, 2, 2, 1, 0, 0, kNoTime, kNoTime, 5, down}},
             .rounds = {{5, 3, 2}},
             .miners = {{1, 1e9}, {5, 0}, {1, 0}}};
  expect_sound();
  row(0).arrived_s = row(0).ended_s = 1;
  expect_caught("law 1 (cause), round 1, miner 0", "members are known");
}

TEST_F(RoundChecker, CatchesARingThatIgnoresItsQuorum) {
  changes_ = {R"(/task={"type": "timing", "parameters": 1, "step_time": 1})", "/exchange=all_reduce",
              "/protocol/quorum=2"};
  end_at_first_update();
  expect_caught("law 4 (waits), round 1, miner 1", "until its quorum is ready");
  row(1).outcome = row(2).outcome = counted;
  expect_caught("law 4 (waits), round 1, miner 2", "no more members than its quorum");
}

TEST_F(RoundChecker, CatchesAMaskedSumOfTooFewUpdates) {
  changes_ = {"/privacy/secure_aggregation={}"};
  expect_caught("law 4 (waits), round 1", "a masked sum");
}

TEST_F(RoundChecker, CatchesACommitOfOnlyTwoThirds) {
  changes_ = {R"(/validators=[{"count": 3}, {"name": "last", "count": 1, "behavior": "silent"}])", "/consensus=quorum",
              "/incentives={}"};
  for (MinerRow& miner : tables_.miners) miner.stake_at_end.reset();
  tables_.rounds[0].is_committed = true;
  expect_sound();
  changes_.emplace_back("/validators/0/count=2");
  expect_caught("law 4 (waits), round 1", "two thirds");
  changes_.emplace_back("/validators/1/behavior=honest");
  expect_sound();
  changes_.emplace_back(R"(/faults/churn=[{"groups": ["last"], "from": 0}])");
  expect_caught("law 4 (waits), round 1", "two thirds");
}

TEST_F(RoundChecker, CatchesMoreLostShardsThanHaveFailed) {
  changes_ = {"/protocol/mode=asynchronous", "/protocol/reassign=1"};
  tables_.rounds[0].lost_shards = 7;
  expect_caught("law 5 (shards)", "no attempt has delivered");
}

// The leader crashes at 4 s, after the first update, and the others give it up 5 s later.
class VoidRoundChecker : public RoundChecker {
 protected:
  VoidRoundChecker() {
    changes_ = {R"(/validators=[{"name": "first"}, {"count": 3}])", R"(/consensus={"type": "quorum", "leader": {}})",
                R"(/faults/churn=[{"groups": ["crashing"], "from": 1}, {"groups": ["first"], "from": 4}])"};
    row(0).outcome = row(1).outcome = lost;
    tables_.rounds[0] = {.virtual_time_s = 9, .shards = 9, .lost_shards = 9, .leader = 0};
    tables_.miners = {{2, 0, 1}, {4.5, 0, 1}, {0.5, 0, 1}};
    tables_.outcomes.reset();
    expect_sound();
  }
};

TEST_F(VoidRoundChecker, CatchesALeaderThatActsAfterItsCrash) {
  tables_.history.push_back({1, 0, 3, 3, 5, kNoTime, kNoTime, kNoTime, 9, lost});
  expect_caught("law 3 (outages), round 1, miner 0", "sends nothing");
  changes_.emplace_back("/faults/churn/1/from=2.9");
  expect_caught("law 3 (outages), round 1, miner 0", "receives nothing");
  expect_caught("law 3 (outages), round 1", "one timeout after");
}

TEST_F(VoidRoundChecker, CatchesAWaitBeyondItsDeadline) {
  changes_.emplace_back("/protocol/deadline=2.9");
  expect_caught("law 4 (waits), round 1, miner 0", "nothing counts after");
  expect_caught("law 4 (waits), round 1, miner 1", "ends by its deadline");
}

TEST_F(VoidRoundChecker, CatchesWorkThatCountsOrIsPunished) {
  row(0).outcome = counted;
  tables_.rounds[0].lost_shards = 6;
  tables_.miners[2].stake_at_end = 0.5;
  expect_caught("law 3 (outages), round 1, miner 0", "without a commit");
  expect_caught("law 5 (shards), round 1", "loses all its shards");
  expect_caught("law 7 (blame), miner 2", "its own faults");
}

TEST_F(VoidRoundChecker, CatchesWorkThatALivingLeaderLoses) {
  changes_.emplace_back("/faults/churn/1/from=6");
  expect_caught("law 7 (blame), round 1, miner 1", "possible cause");
}

// Each miner's 24 bits need 0.4 s at 60 bit/s, so the hub could carry one assignment in time, but not all three.
TEST_F(RoundChecker, CatchesTransfersThatOverfillTheLinkOfTheHub) {
  changes_ = {"/network/hub/bandwidth=150"};
  expect_sound();
  changes_ = {"/network/hub/bandwidth=60"};
  expect_caught("law 2 (capacity), round 1", "assignments are no faster than the hub's link");
  changes_ = {"/network/hub/bandwidth=15"};
  expect_caught("law 2 (capacity), round 1, miner 0", "updates are no faster than the hub's link");
}

TEST_F(RoundChecker, CatchesTransfersThatOverfillTheLinkOfAMiner) {
  changes_ = {"/miners/0/bandwidth=2401"};
  expect_sound();
  changes_ = {"/miners/0/bandwidth=700"};
  expect_caught("law 2 (capacity), round 1, miner 0", "assignments are no faster than their link");
  expect_caught("law 2 (capacity), round 1, miner 0", "updates are no faster than their link");
}

TEST_F(RoundChecker, CatchesVotesThatBypassTheLinkOfTheHub) {
  for (const std::string mode : {"synchronous", "asynchronous"}) {
    changes_ = {"/protocol/mode=" + mode, "/network/hub/bandwidth=8000"};
    tables_.rounds[0].bytes = 9'900;
    EXPECT_THAT(violations(), testing::Each(testing::Not(testing::HasSubstr("all messages together"))));
    tables_.rounds[0].bytes = 10'100;
    expect_caught("law 2 (capacity), round 1", "all messages together");
  }
}

TEST_F(RoundChecker, CatchesWorkForANetworkThatHasLeft) {
  changes_ = {R"(/faults/churn=[{"effect": "leave", "until": 20}])"};
  expect_caught("law 3 (outages), round 1, miner 0", "has left gets no work");
}

// Alone, miner 1 would need 3.98 s for its three shards, or more with a pause.
TEST_F(RoundChecker, CatchesAPenaltyForLatenessThatOthersCaused) {
  changes_ = {"/miners/1/speed=1e9"};
  row(1).began_s = 4;
  tables_.miners[1].compute_s = 1;
  expect_caught("law 7 (blame), miner 1", "its own faults");
  changes_.emplace_back(R"(/faults/churn=[{"groups": ["crashing"], "from": 1},
      {"effect": "pause", "groups": ["group1"], "from": 2, "until": 4}])");
  expect_sound();
}

TEST_F(RoundChecker, CatchesAShardThatIsDividedAmongCores) {
  row(0).done_s = 2;
  expect_caught("law 2 (capacity), round 1, miner 0", "one shard at a time");
}

TEST_F(RoundChecker, CatchesInterruptedWorkThatCountsInFullOrNotAtAll) {
  tables_.miners[1].compute_s = 30;
  tables_.miners[2].compute_s = 0;
  expect_caught("law 2 (capacity), miner 1", "no longer than the run");
  expect_caught("law 2 (capacity), miner 2", "compute_s");
}

TEST_F(RoundChecker, APauseIsNoComputing) {
  changes_ = {R"(/faults/churn=[{"groups": ["crashing"], "from": 1},
      {"effect": "pause", "groups": ["group1"], "from": 1, "until": 2}])"};
  expect_caught("law 2 (capacity), miner 1", "compute_s");
  tables_.miners[1].compute_s = 3.5;
  expect_sound();
}

TEST_F(RoundChecker, CatchesAnUpdateOfAMinerThatCrashedWhileSending) {
  changes_ = {R"(/faults/churn/0={"groups": ["group0"], "from": 2.7, "until": 2.8})"};
  expect_caught("law 3 (outages), round 1, miner 0", "delivers nothing");
}

TEST_F(RoundChecker, TellsLateFromDown) {
  std::swap(row(1).outcome, row(2).outcome);
  expect_caught("law 3 (outages), round 1, miner 1", "called down");
  expect_caught("law 3 (outages), round 1, miner 2", "called down");
}

TEST_F(RoundChecker, CatchesAnUpdateThatCountsAfterTheDeadline) {
  changes_ = {"/protocol/deadline=2.9"};
  expect_caught("law 4 (waits), round 1, miner 0", "nothing counts after");
}

TEST_F(RoundChecker, CatchesAWaitForCopiesThatNobodyNeeds) {
  changes_ = {"/protocol/replication/copies=3"};
  row(1).first_shard = row(2).first_shard = 0;
  tables_.rounds[0] = {5, 3, 0};
  expect_caught("law 4 (waits), round 1, miner 1", "ends at its purpose");
  end_at_first_update();
  expect_sound();
}

TEST_F(RoundChecker, CatchesAnAsynchronousRoundWithTooFewUpdates) {
  changes_ = {"/protocol/mode=asynchronous"};
  end_at_first_update();
  row(2).outcome = not_needed;
  tables_.miners[2].stake_at_end = 1;
  tables_.rounds[0] = {3, 3, 0};
  expect_sound();
  changes_.emplace_back("/protocol/asynchronous/buffer=2");
  expect_caught("law 4 (waits), round 1", "buffer");
}

TEST_F(RoundChecker, CatchesShardsThatAreLostInSilenceOrCountTwice) {
  tables_.rounds[0].lost_shards = 3;
  expect_caught("law 5 (shards), round 1", "lost_shards");
  row(1) = row(0);
  expect_caught("law 5 (shards), round 1", "more often");
  expect_caught("law 5 (shards), round 1", "is in the history");
}

TEST_F(RoundChecker, CatchesAPenaltyForWorkThatWasNotNeeded) {
  changes_ = {"/protocol/quorum=0.3"};
  end_at_first_update();
  expect_sound();
  tables_.miners[1].stake_at_end = 0.5;
  expect_caught("law 7 (blame), miner 1", "its own faults");
}

TEST_F(RoundChecker, CatchesTablesThatDoNotFollowFromTheHistory) {
  tables_.miners[0].reward = tables_.miners[2].reward = 5e8;
  tables_.outcomes = {3, 0, 0, 0, 6, 0};
  expect_caught("the books, miner 0", "pay follows");
  expect_caught("the books, miner 2", "only counted work");
  expect_caught("the books", "outcomes");
  row(0).miner = 3;
  expect_caught("the books, round 1, miner 3", "names a miner");
}

TEST_F(RoundChecker, TheWallClockHasNoSpeeds) {
  changes_ = {"/runtime/clock=wall", "/faults=null", "/protocol=null", "/incentives=null"};
  tables_ = {.history = {{1, 0, 0, 4, 0.001, 0.002, 0.003, 0.004, 0.004, counted},
                         {1, 1, 4, 4, 0.001, 0.003, 0.004, 0.005, 0.005, counted}},
             .rounds = {{0.006, 8, 0}},
             .miners = {{2, 5e8}, {40, 5e8}, {0, 0}}};
  expect_sound();
  row(1).began_s = 0.0005;
  expect_caught("law 1 (cause), round 1, miner 1", "in order");
}

}  // namespace
}  // namespace stakemine::stress::checker::round_checker_test
