// SPDX-License-Identifier: Apache-2.0
// The stages that assign work, collect updates, verify and aggregate them, each tested separately.
#include "protocol/stages/aggregate_updates.hpp"
#include "protocol/stages/assign_work.hpp"
#include "protocol/stages/close_collection.hpp"
#include "protocol/stages/collect_updates.hpp"
#include "protocol/stages/stage_run.hpp"
#include "protocol/stages/verify_updates.hpp"

#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::protocol::collecting_test {
namespace {

using ::testing::ElementsAre;

constexpr std::uint64_t kShards = 100;

class Collecting : public testing::Test {
 protected:
  // Runs the first three stages of a round.
  void collect() {
    AssignWork assign{network_.parts()};
    CollectUpdates collect{network_.parts()};
    round_.begin_next(run_.context.time);
    run_.run(assign, round_);
    run_.run(collect, round_);
    CloseCollection close{network_.parts()};
    run_.run(close, round_);
  }
  std::uint64_t shards_of_updates() const {
    std::uint64_t shards = 0;
    for (const ShardRange& range : round_.plan.shards) shards += range.count;
    return shards;
  }

  SmallNetwork network_{4, kShards};  // the miners get 10, 20, 30 and 40 shards
  RoundState round_{network_.workload, UpdateStorage::stored};
  StageRun run_;
};

TEST_F(Collecting, WorkIsProportionalToStakeAndEveryUpdateIsCollected) {
  collect();
  EXPECT_THAT(run_.asked, ElementsAre(4));
  EXPECT_THAT(round_.accepted_work, ElementsAre(10, 20, 30, 40));
  EXPECT_EQ(*round_.record["results"], 4U);
  EXPECT_EQ(round_.updates.row(3)[0], 60) << "the last miner's shards begin at 60";
}

TEST_F(Collecting, LostUpdatesAreRemovedAndNotAcceptedAsWork) {
  network_.setup.protocol.deadline_s = 1;
  run_.silent = {actor_of(2)};
  collect();
  EXPECT_THAT(round_.plan.miner, ElementsAre(0, 1, 3));
  EXPECT_THAT(round_.accepted_work, ElementsAre(10, 20, 0, 40));
}

TEST_F(Collecting, LostShardsGoToMinersThatHaveResponded) {
  network_.setup.protocol.deadline_s = 1;
  network_.setup.protocol.reassign = 2;
  run_.silent = {actor_of(2)};
  collect();
  EXPECT_THAT(run_.asked, ElementsAre(4, 3));
  EXPECT_EQ(*round_.record["reassigned_shards"], 30U);
  EXPECT_EQ(shards_of_updates(), kShards);
  EXPECT_THAT(round_.plan.miner, ElementsAre(0, 1, 3, 0, 1, 3));
}

TEST_F(Collecting, OnlyTheFirstCopyCounts) {
  network_.setup.protocol.replication.copies = 2;
  collect();
  EXPECT_EQ(round_.plan.size(), 4U);
  EXPECT_EQ(shards_of_updates(), kShards);
  EXPECT_EQ(network_.workload.accepted_shards, kShards);
}

TEST_F(Collecting, AWorkloadCanRequireTheOrderOfTheMiners) {
  network_.setup.protocol.replication.copies = 2;
  network_.workload.is_ordered = true;
  collect();
  EXPECT_THAT(network_.workload.computed_by, ElementsAre(0, 0, 1, 1, 2, 2, 3, 3));
  EXPECT_EQ(round_.updates.row(3)[0], 60);
}

TEST_F(Collecting, AttackersReplaceTheirUpdates) {
  add_attackers(network_.miners, 1, "sign_flip");
  collect();
  EXPECT_LT(round_.updates.row(3)[1], 0) << "honest updates have 1 there";
  EXPECT_EQ(round_.updates.row(2)[1], 1);
}

TEST_F(Collecting, AMajorityRejectsAnAttackersUpdatesAndReportsOffences) {
  const MajorityVerification majority{{.copies = 3}};
  network_.setup.verification = &majority;
  add_attackers(network_.miners, 1, "sign_flip");
  collect();
  VerifyUpdates verify{network_.parts()};
  run_.run(verify, round_);
  EXPECT_EQ(shards_of_updates(), kShards);
  for (std::size_t update = 0; update < round_.plan.size(); ++update) EXPECT_EQ(round_.updates.row(update)[1], 1);
  ASSERT_FALSE(round_.offences.empty());
  for (const RoundOffence& offence : round_.offences) EXPECT_EQ(offence.holder, 3U);
  EXPECT_EQ(round_.record["wrong_caught"], round_.record["wrong_results"]);
  EXPECT_EQ(round_.checks_passed[3], 0U);
  EXPECT_GT(round_.checks_passed[0], 0U);
}

TEST_F(Collecting, TheAggregateIsTheMeanWeightedBySamples) {
  collect();
  AggregateUpdates aggregate{network_.parts()};
  run_.run(aggregate, round_);
  // Shards 0 … 99 in ranges that begin at 0, 10, 30 and 60, weighted by 10, 20, 30 and 40.
  EXPECT_THAT(round_.aggregate.result, ElementsAre((200 + 900 + 2400) / 100.0, 1));
  EXPECT_EQ(round_.record["updated"], 1);
}

TEST_F(Collecting, StreamedUpdatesHaveTheSameMean) {
  round_.updates = UpdateStore{network_.workload, UpdateStorage::streamed};
  network_.setup.protocol.deadline_s = 1;
  run_.silent = {actor_of(0)};
  collect();
  AggregateUpdates aggregate{network_.parts()};
  run_.run(aggregate, round_);
  EXPECT_THAT(round_.aggregate.result, ElementsAre((200 + 900 + 2400) / 90.0, 1));
}

}  // namespace
}  // namespace stakemine::protocol::collecting_test
