// SPDX-License-Identifier: Apache-2.0
// SPDX-License-Identifier: Apache-2.0
// Sound histories with chunks, and a planted bug for each of their laws.
#include "stress/round_checker_fixture.hpp"

namespace stakemine::stress::checker::round_checker_test {
namespace {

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
  for (HistoryRow& history_row : tables_.history) history_row.outcome = lost;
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

}  // namespace
}  // namespace stakemine::stress::checker::round_checker_test
