// SPDX-License-Identifier: Apache-2.0
// Sound histories, worked out from the manual, and a planted bug for each law.
#include "stress/checker/round_checker.hpp"

#include "stakemine/experiment/config.hpp"

#include <gmock/gmock.h>

namespace stakemine::stress::checker::round_checker_test {
namespace {

using enum Outcome;

// A shard takes 1 s, and 10 s for miner 1. A message takes 0.5 s. Miner 2 crashes after 1 s.
class RoundChecker : public testing::Test {
 protected:
  [[nodiscard]] CheckReport check() const {
    std::vector<config::Override> overrides;
    overrides.reserve(changes_.size());
    for (const std::string& change : changes_) overrides.push_back(config::Override::parse(change));
    return check_rounds(experiment::read_config_text(R"({"seed": 1, "rounds": 1,
        "task": {"type": "synthetic", "shards": 9, "shard_work": 1e9, "shard_size": 1, "result_size": 1},
        "miners": [{"cores": 2}, {"speed": 1e8}, {"name": "crashing"}], "network": {"link": {"latency": 0.49}},
        "faults": {"churn": [{"groups": ["crashing"], "from": 1}]}, "protocol": {"deadline": 5},
        "incentives": {"slashing": {"downtime": 0.5}}})",
                                                     "round.json", ".", overrides),
                        tables_);
  }
  [[nodiscard]] std::vector<std::string> violations() const {
    std::vector<std::string> lines;
    for (const Violation& violation : check().violations) lines.push_back(violation.text());
    return lines;
  }
  void expect_sound() const { EXPECT_THAT(violations(), testing::IsEmpty()); }
  void expect_caught(const std::string& place, const std::string& rule) const {
    EXPECT_THAT(violations(), testing::Contains(testing::AllOf(testing::StartsWith(place), testing::HasSubstr(rule))));
  }
  HistoryRow& row(std::size_t index) { return tables_.history[index]; }

  void end_at_first_update() {
    row(1).outcome = not_needed;
    row(1).ended_s = row(2).ended_s = tables_.rounds[0].virtual_time_s = 3;
    tables_.miners[1] = {2.5, 0, 1};
    tables_.outcomes.reset();
  }

  std::vector<std::string> changes_;
  RunTables tables_{.history = {{1, 0, 0, 3, 0, 0.5, 2.5, 3, 3, counted},
                                {1, 1, 3, 3, 0, 0.5, kNoTime, kNoTime, 5, late},
                                {1, 2, 6, 3, 0, 0.5, kNoTime, kNoTime, 5, down}},
                    .rounds = {{5, 9, 6}},
                    .miners = {{2, 1e9, 1}, {4.5, 0, 0.5}, {0.5, 0, 0.5}},
                    .outcomes = std::array<std::uint64_t, 6>{3, 0, 3, 3, 0, 0}};
};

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

// Miner 0 computes its own shard, steals one, and overtakes miner 1 with a backup.
class ChunkChecker : public RoundChecker {
 protected:
  ChunkChecker() {
    changes_ = {"/task/shards=3",       R"(/miners=[{}, {"speed": 1e8}])", "/faults={}",
                "/protocol/deadline=9", "/protocol/dispatch/backups=1",    "/protocol/message_time=0.004"};
    tables_ = {.history = {{1, 0, 0, 1, 0, 0.5, 1.5, 2, 2, counted},
                           {1, 1, 1, 1, 0, 0.5, kNoTime, kNoTime, 6, not_needed},
                           {1, 0, 2, 1, 2, 2.5, 3.5, 4, 4, counted},
                           {1, 0, 1, 1, 4, 4.5, 5.5, 6, 6, counted}},
               .rounds = {{6, 3, 0}},
               .miners = {{3, 1e9}, {5.5, 0}}};
    expect_sound();
  }
  void expect_broken(const std::string& rule) const { expect_caught("law 4 (waits), round 1", rule); }
};

TEST_F(ChunkChecker, CatchesMessagesThatTakeTooLittleTime) {
  changes_.emplace_back("/protocol/message_time=0.008");
  expect_caught("law 2 (capacity), round 1", "has time for its messages");
  changes_.emplace_back("/protocol/message_time=3");
  for (const char* rule : {"sending a message", "receiving a message", "one at a time"}) expect_caught("law 2", rule);
}

TEST_F(ChunkChecker, CatchesAChunkThatComesTooEarlyOrTooLate) {
  row(2).sent_s = 1.9;
  expect_broken("only after its response");
  row(2).sent_s = 2.001;
  expect_broken("a free miner gets");
}

TEST_F(ChunkChecker, CatchesBackupsAndChunksThatAreNotAllowed) {
  std::swap(row(2).first_shard, row(3).first_shard);
  expect_broken("when no shard waits");
  changes_.emplace_back("/protocol/dispatch/backups=0");
  expect_broken("no more backups");
  row(3).shards = 2;
  expect_broken("no more shards");
}

TEST_F(ChunkChecker, CatchesAWaitForASpareCopy) {
  row(1).ended_s = tables_.rounds[0].virtual_time_s = 9;
  row(1).outcome = late;
  expect_broken("nobody waits for spare copies");
  expect_broken("not late after a copy");
  row(1).arrived_s = 9;
  row(1).outcome = counted;
  expect_broken("the first response counts");
}

TEST_F(ChunkChecker, CatchesAChunkThatIsGivenUpEarly) {
  row(1).ended_s = 3;
  for (const char* rule : {"only at its deadline", "needed until a copy", "returns no more often"}) expect_broken(rule);
  changes_.emplace_back("/protocol/deadline=2.5");
  expect_broken("ends by its deadline");
}

TEST_F(ChunkChecker, CatchesAChunkForAMinerThatHasNotAnswered) {
  changes_.insert(changes_.end(), {"/protocol/dispatch/probe=true", "/protocol/deadline=2"});
  row(0).arrived_s = kNoTime;
  expect_broken("only after a probe");
  row(2).arrived_s = kNoTime;
  expect_broken("misses too many chunks");
}

TEST_F(ChunkChecker, CatchesAMinerThatIsGivenUpAfterOneLoss) {
  changes_.insert(changes_.end(), {"/protocol/dispatch/probe=true", "/protocol/deadline=2"});
  tables_.rounds[0].shards = 4;
  row(3).arrived_s = kNoTime;
  expect_broken("is probed while shards wait");
  // After a second miss in a row it gets no probe, although it was absent between the two.
  changes_.insert(changes_.end(), {"/miners/0/name=a", R"(/faults/churn=[{"groups": ["a"], "from": 2, "until": 3}])"});
  row(2).arrived_s = kNoTime;
  EXPECT_THAT(violations(), testing::Not(testing::Contains(testing::HasSubstr("is probed while shards wait"))));
}

// Miner 0 repeats the second shard of miner 1, whose own result then replaces that piece.
class PieceChecker : public RoundChecker {
 protected:
  PieceChecker() {
    changes_ = {"/task/shards=3", R"(/miners=[{}, {"speed": 5e8}])", "/faults={}", "/protocol/deadline=9",
                R"(/protocol/dispatch={"queue": "guided", "backups": 1})"};
    tables_ = {.history = {{1, 0, 0, 1, 0, 0.5, 1.5, 2, 2, counted},
                           {1, 1, 1, 2, 0, 0.5, 4.5, 5, 5, counted},
                           {1, 0, 2, 1, 2, 2.5, 3.5, 4, 4, not_needed},
                           {1, 0, 1, 1, 4, 4.5, kNoTime, kNoTime, 5, not_needed}},
               .rounds = {{5, 3, 0}},
               .miners = {{2.5, 333333333}, {4, 666666667}}};
    expect_sound();
  }
};

TEST_F(PieceChecker, CatchesAPieceThatCountsBesideItsChunk) {
  row(2).outcome = counted;
  expect_caught("law 5", "no shard counts more often");
}

TEST_F(PieceChecker, CatchesAPieceThatNothingReplaces) {
  row(1).outcome = not_needed;
  expect_caught("law 4 (waits), round 1, miner 0", "unless another one counts");
}

TEST_F(PieceChecker, CatchesTooManyBackupsOfOneShard) {
  row(3).first_shard = 2;
  expect_caught("law 4", "no more backups");
}

TEST_F(PieceChecker, CatchesAWaitForAChunkWhosePiecesHaveArrived) {
  row(3).arrived_s = row(3).ended_s = 4.9;
  expect_caught("law 4", "nobody waits for spare copies");
}

TEST_F(PieceChecker, CatchesAPieceOfTheMinersOwnChunk) {
  row(2).miner = 1;
  expect_caught("law 4", "at most one copy of the same shards");
}

// Two equal miners compute two chunks each. A third one is away.
class QueueChecker : public RoundChecker {
 protected:
  QueueChecker() {
    changes_ = {"/task/shards=4", R"(/miners=[{}, {"name": "second"}, {"name": "third"}])", "/protocol/dispatch={}",
                R"(/faults/churn=[{"groups": ["third"], "effect": "leave"}])", "/incentives={}"};
    tables_ = {.history = {{1, 0, 0, 1, 0, 0.5, 1.5, 2, 2, counted},
                           {1, 1, 2, 1, 0, 0.5, 1.5, 2, 2, counted},
                           {1, 0, 1, 1, 2, 2.5, 3.5, 4, 4, counted},
                           {1, 1, 3, 1, 2, 2.5, 3.5, 4, 4, counted}},
               .rounds = {{4, 4, 0}},
               .miners = {{2, 5e8}, {2, 5e8}, {0, 0}}};
    expect_sound();
  }

  // Each miner checks the chunks of the other one.
  void add_copies() {
    changes_.emplace_back("/protocol/verification=majority");
    for (std::size_t index = 0; index < 4; ++index) {
      HistoryRow copy = row(index);
      copy.miner = 1 - copy.miner;
      for (double* time_s : {&copy.sent_s, &copy.began_s, &copy.done_s, &copy.arrived_s, &copy.ended_s}) *time_s += 4;
      tables_.history.push_back(copy);
    }
    tables_.rounds[0].virtual_time_s = 8;
    tables_.miners[0].compute_s = tables_.miners[1].compute_s = 4;
  }
};

TEST_F(QueueChecker, CatchesAMinerThatIsForgottenAfterItsReturn) {
  changes_.emplace_back("/faults/churn/0/until=1");
  expect_caught("law 4 (waits), round 1, miner 2", "a free miner gets");
  changes_.emplace_back("/faults={}");
  expect_caught("law 4 (waits), round 1, miner 2", "a free miner gets");
}

TEST_F(QueueChecker, CatchesAWaitForAMinerThatHasLeft) {
  changes_.emplace_back(R"(/faults/churn=[{"groups": ["third"], "effect": "leave"},
      {"groups": ["second"], "effect": "leave", "from": 3.51}])");
  row(3) = {1, 1, 3, 1, 2, 2.5, 3.5, kNoTime, 4, down};
  tables_.rounds[0].lost_shards = 1;
  tables_.miners = {{2, 2e9 / 3}, {2, 1e9 / 3}, {0, 0}};
  expect_sound();
  row(3).ended_s = 3.6;
  expect_caught("law 4 (waits), round 1, miner 1", "given up only at its deadline");
  row(3).ended_s = tables_.rounds[0].virtual_time_s = 7;
  expect_caught("law 3 (outages), round 1, miner 1", "one latency after");
}

TEST_F(QueueChecker, CatchesARoundThatDoesNotWaitForMiners) {
  changes_.emplace_back(R"(/faults/churn=[{"effect": "leave"}])");
  tables_ = {.rounds = {{5, 4, 4}}, .miners = {{}, {}, {}}};
  expect_sound();
  changes_.emplace_back("/faults/churn/0/until=60");
  expect_caught("law 3 (outages), round 1, miner 0", "the first miner that comes");
}

TEST_F(QueueChecker, CatchesAMinerThatChecksItself) {
  add_copies();
  expect_sound();
  std::swap(row(4).miner, row(5).miner);
  expect_caught("law 4 (waits), round 1, miner 0", "at most one copy");
}

TEST_F(QueueChecker, CatchesCopiesThatShareOneDeadline) {
  add_copies();
  row(6).sent_s = 4;
  expect_caught("law 4 (waits), round 1, miner 1", "only after its response");
}

TEST_F(QueueChecker, TellsChunksFromCopiesInAVoidRound) {
  add_copies();
  changes_.insert(changes_.end(), {R"(/validators=[{"count": 4}])", R"(/consensus={"type": "quorum", "leader": {}})"});
  for (HistoryRow& one : tables_.history) one.outcome = lost;
  tables_.rounds[0] = {.virtual_time_s = 9, .shards = 4, .lost_shards = 4, .leader = 0};
  tables_.miners[0].reward = tables_.miners[1].reward = 0;
  expect_sound();
  row(2).sent_s = row(3).sent_s = 2.001;
  expect_caught("law 4 (waits), round 1, miner 0", "a free miner gets");
}

TEST_F(QueueChecker, CatchesChunksThatCountAfterTheQuorum) {
  changes_.emplace_back("/protocol/quorum=0.5");
  expect_caught("law 4 (waits), round 1, miner 0", "after the quorum");
}

TEST_F(QueueChecker, CatchesACoreThatWaitsOrComputesTwoChunks) {
  changes_.insert(changes_.end(), {"/protocol/dispatch/per_core=true", "/miners/0/cores=2"});
  expect_caught("law 4 (waits), round 1, miner 0", "a free miner gets");
  expect_caught("law 2 (capacity), miner 0", "compute_s");
  changes_.emplace_back("/protocol/dispatch/prefetch=1");
  row(3) = {1, 1, 3, 1, 0, 1, 2, 2.5, 2.5, counted};
  expect_caught("law 2 (capacity), round 1, miner 1", "one assignment at a time");
}

TEST_F(QueueChecker, CatchesTimeAndPayThatIgnoreTheLengthsOfShards) {
  changes_.emplace_back(R"(/task/shard_work={"type": "explicit", "values": [1e9, 1e9, 1e9, 2e9]})");
  expect_caught("law 2 (capacity), round 1, miner 1", "one shard at a time");
  expect_caught("the books, miner 1", "pay follows");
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
