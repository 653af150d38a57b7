// SPDX-License-Identifier: Apache-2.0
// Sound histories with heartbeats, halved chunks and sums, and a planted bug for each of their laws.
#include "stress/round_checker_fixture.hpp"

namespace stakemine::stress::checker::round_checker_test {
namespace {

// The chunk of miner 0 takes over two deadlines.
class HeartbeatChecker : public RoundChecker {
 protected:
  HeartbeatChecker() {
    changes_ = {"/task/shards=7",       R"(/miners=[{"name": "a"}, {}])",
                "/faults={}",           "/incentives={}",
                "/protocol/deadline=3", R"(/protocol/dispatch={"queue": "guided", "heartbeat": true})"};
    tables_ = {
        .history = {{1, 0, 0, 7, 0, 0.5, 7.5, 8, 8, counted}}, .rounds = {{8, 7, 0}}, .miners = {{7, 1e9}, {0, 0}}};
    expect_sound();
  }
};

constexpr const char* kOutlastsSilence = "no work outlasts a deadline of silence";

TEST_F(HeartbeatChecker, AcceptsSlownessAndShortSilences) {
  changes_.insert(changes_.end(), {"/protocol/deadline=0.9", "/miners/1/speed=6e9",
                                   R"(/faults/hub_outage=[{"from": 1, "until": 1.8}, {"from": 2, "until": 2.8}])"});
  expect_sound();
}

TEST_F(HeartbeatChecker, CatchesWorkThatOutlastsASilence) {
  for (const char* change : {R"(/faults/churn=[{"groups": ["a"], "effect": "pause", "from": 1, "until": 4.1}])",
                             R"(/faults/churn=[{"groups": ["a"], "from": 1, "until": 2}])",
                             R"(/faults={"hub_outage": [{"from": 1, "until": 3}],
                                         "partitions": [{"groups": ["a"], "from": 3, "until": 5}]})"}) {
    SCOPED_TRACE(change);
    changes_.emplace_back(change);
    expect_caught("law 4", kOutlastsSilence);
    changes_.pop_back();
  }
}

TEST_F(HeartbeatChecker, CatchesALostResultThatIsNoticedAtTheWrongTime) {
  changes_.emplace_back("/faults/loss/rate=0.1");
  tables_ = {.history = {{1, 0, 0, 7, 0, 0.5, 7.5, kNoTime, 10.5, lost}},
             .rounds = {{10.5, 7, 7}},
             .miners = {{7, 0}, {0, 0}}};
  expect_sound();
  row(0).ended_s = 10;
  expect_caught("law 4", "given up only at its deadline");
  row(0).ended_s = tables_.rounds[0].virtual_time_s = 11;
  expect_caught("law 4", kOutlastsSilence);
}

TEST_F(HeartbeatChecker, CatchesARoundThatWaitsForTheHubWithoutWork) {
  changes_.emplace_back(R"(/faults={"loss": {"rate": 0.1}, "hub_outage": [{"from": 11, "until": 111}]})");
  tables_ = {.history = {{1, 0, 0, 7, 0, 0.5, 7.5, kNoTime, 10.5, lost}},
             .rounds = {{10.5, 7, 7}},
             .miners = {{7, 0}, {0, 0}}};
  expect_sound();
  tables_.rounds[0].virtual_time_s = 111.5;
  expect_caught("law 4", "a round ends with its last wait");
}

TEST_F(HeartbeatChecker, CatchesALongChunkWithoutTheKey) {
  changes_.emplace_back("/protocol/dispatch/heartbeat=false");
  expect_caught("law 4", "ends by its deadline");
}

TEST_F(HeartbeatChecker, CatchesAChunkThatIsGivenUpWithoutAWholeSilence) {
  row(0) = {1, 0, 0, 7, 0, 0.5, kNoTime, kNoTime, 6, late};
  expect_caught("law 4", "given up only at its deadline");
  changes_.emplace_back(R"(/faults/churn=[{"groups": ["a"], "effect": "pause", "from": 3.1}])");
  expect_caught("law 4", "given up only at its deadline");
}

// Two chunks are too large, and use no retry. The miner answers a probe after each.
class LimitChecker : public RoundChecker {
 protected:
  LimitChecker() {
    changes_ = {"/task/shards=4",          "/miners=[{}]",         "/faults={}",
                "/protocol/deadline=2.25", "/protocol/reassign=1", "/protocol/dispatch/queue=guided"};
    tables_ = {.history = {{1, 0, 0, 4, 0, 0.5, kNoTime, kNoTime, 2.25, late},
                           {1, 0, 2, 2, 4, 4.5, kNoTime, kNoTime, 6.25, late},
                           {1, 0, 0, 1, 8, 8.5, 9.5, 10, 10, counted},
                           {1, 0, 1, 1, 10, 10.5, 11.5, 12, 12, counted},
                           {1, 0, 2, 1, 12, 12.5, 13.5, 14, 14, counted},
                           {1, 0, 3, 1, 14, 14.5, 15.5, 16, 16, counted}},
               .rounds = {{16, 4, 0}},
               .miners = {{7.5, 1e9}}};
    expect_sound();
  }
};

TEST_F(LimitChecker, CatchesAChunkThatWasNotHalved) {
  row(2).shards = 2;
  expect_caught("law 4", "obeys the limit");
}

TEST_F(LimitChecker, CatchesASparedRetryIfTheSizeDidNotMatter) {
  row(0).done_s = 0.6;
  row(1).done_s = 4.6;
  expect_caught("law 4", "returns no more often");
}

// Both miners send a receipt, and then their sums.
class SumChecker : public RoundChecker {
 protected:
  SumChecker() {
    changes_ = {"/task/shards=4", R"(/miners=[{"name": "a"}, {"stake": 3}])", "/faults={}",
                "/protocol/accumulate=true"};
    tables_ = {.history = {{1, 0, 0, 1, 0, 0.5, 1.5, 2, 2, counted},
                           {1, 1, 1, 3, 0, 0.5, 3.5, 4, 4, counted},
                           {1, 0, 0, 0, 4, 4.5, 4.5, 5, 5, counted},
                           {1, 1, 0, 0, 4, 4.5, 4.5, 5, 5, counted}},
               .rounds = {{5, 4, 0}},
               .miners = {{1, 2.5e8}, {3, 7.5e8}}};
    expect_sound();
  }
};

TEST_F(SumChecker, CatchesAResultThatOutlivesACrash) {
  changes_.emplace_back(R"(/faults/churn=[{"groups": ["a"], "from": 2.5, "until": 3}])");
  expect_caught("law 3 (outages), round 1, miner 0", "no result outlives a crash");
  expect_caught("law 3", "in no sum are lost");
  row(0).outcome = down;
  tables_.rounds[0].lost_shards = 1;
  tables_.miners = {{1, 0}, {3, 1e9}};
  expect_sound();
}

TEST_F(SumChecker, CatchesAResultThatIgnoresItsSum) {
  row(0).outcome = late;
  expect_caught("law 3", "dropped only if its sum is missing");
  tables_.history.pop_back();
  expect_caught("law 3 (outages), round 1, miner 1", "counts without its sum");
}

TEST_F(SumChecker, CatchesASumThatIgnoresItsHeartbeats) {
  changes_.emplace_back("/protocol/dispatch/heartbeat=true");
  row(2) = {1, 0, 0, 0, 4, 4.5, 4.5, kNoTime, 14, late};
  tables_.rounds[0].virtual_time_s = 14;
  expect_caught("law 4", "a sum is given up only after a deadline of silence");
  changes_.emplace_back(R"(/faults/churn=[{"groups": ["a"], "effect": "pause", "from": 8}])");
  expect_caught("law 4", kOutlastsSilence);
}

TEST_F(SumChecker, CatchesASumAtTheWrongTime) {
  changes_.emplace_back("/task/result_size=1 GB");
  expect_caught("law 2", "no faster than their link");
  row(2).sent_s = 3;
  expect_caught("law 4", "sums follow all receipts");
  row(2).arrived_s = kNoTime;
  expect_caught("law 4", "a sum is given up only at a deadline");
  row(3).arrived_s = row(3).ended_s = 10;
  expect_caught("law 4", "a sum ends by its deadline");
  row(3).miner = 0;
  expect_caught("law 4", "only a lost sum is repeated");
}

}  // namespace
}  // namespace stakemine::stress::checker::round_checker_test
