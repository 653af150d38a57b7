// SPDX-License-Identifier: Apache-2.0
// One miner, without a coordinator, an engine or a network.
#include "protocol/miner.hpp"

#include "protocol/dispatch/shard_lengths.hpp"
#include "protocol/miner_clocks.hpp"
#include "stages/stage_run.hpp"

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::protocol::miner_test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr MinerIndex kIndex = 1;

// Miner 1 of two gets the shards 3 to 6. Each has 1 Mflop, and the miner does 1 Mflop/s, so it needs 4 s. The request
// is sent at 10 s, and arrives at 11 s.
class OneMiner : public testing::Test {
 protected:
  OneMiner() {
    population.speed_flops[kIndex] = 1e6;
    round.number = 1;
    round.plan.add(kIndex, {.first = 3, .count = 4}, 1);
    round.assignments.add(kIndex, 0);
    round.updates.resize(1);
    request.targets = round.assignments.actor;
    request.sent = VirtualTime{10s};
    request.book = &book;
  }

  std::optional<Duration> respond() { return miner.respond(round, request, 0, VirtualTime{11s}); }

  HostTraits& host() {
    population.has_plain_hosts = false;
    return population.groups.front().host;
  }

  void go_down(network::WhenDown effect, double from_s, double until_s) {
    const auto& processes = network::OutageProcess::family();
    const network::WindowOutage::Options window{.from_s = from_s, .until_s = until_s};
    const network::ChurnConfig churn{.process = {processes.members().at(processes.index_of("window")),
                                                 std::make_shared<const network::WindowOutage::Options>(window)},
                                     .effect = effect,
                                     .groups = {}};
    availability.emplace(std::vector{churn}, network::FaultyNodes{.group = population.group, .names = group_names});
    faults = NodeFaults{&*availability, nullptr};
  }

  // The miner has had the model since `since`, and only its response travels.
  void use_own_clock(VirtualTime since, const MinerClocks::Options& options) {
    parts.clocks = &clocks.emplace(population.size(), options, faults);
    clocks->receive(0, kIndex, since);
    request.travelling = engine::Travelling::responses;
  }

  Population population = honest_miners(2);
  std::vector<std::string> group_names{"miners"};
  ShardWorkload workload{8};
  std::optional<network::Availability> availability;
  NodeFaults faults{nullptr, nullptr};
  std::optional<MinerClocks> clocks;
  MinerParts parts{.population = population, .workload = workload, .faults = faults};
  Miner miner{parts, kIndex};
  WorkBook book{2, nullptr, nullptr};
  RoundState round{workload, UpdateStorage::stored};
  WorkRequest request;
};

TEST_F(OneMiner, RespondsWithItsUpdateAfterItsWorkDividedByItsSpeed) {
  EXPECT_EQ(respond(), 4s);
  EXPECT_THAT(workload.computed_by, ElementsAre(kIndex));
  EXPECT_THAT(round.updates.row(0), ElementsAre(3, 1));
  EXPECT_EQ(book.surviving_s(), 4);
}

TEST_F(OneMiner, ComputesAllUpdatesOfItsAssignment) {
  round.plan.add(kIndex, {.first = 7, .count = 1}, 1);
  round.assignments.updates_each = 2;
  round.updates.resize(2);
  EXPECT_EQ(respond(), 5s);
  EXPECT_THAT(round.updates.row(0), ElementsAre(3, 1));
  EXPECT_THAT(round.updates.row(1), ElementsAre(7, 1));
}

TEST_F(OneMiner, PostponesTheArithmeticIfTheRequestMayEndEarly) {
  request.timeout = 60s;
  request.work.resize(1);
  EXPECT_EQ(respond(), 4s);
  EXPECT_THAT(workload.computed_by, IsEmpty());
  EXPECT_EQ(request.work[0].times.began, VirtualTime{11s});
  EXPECT_EQ(request.work[0].times.done, VirtualTime{15s});
  EXPECT_EQ(book.surviving_s(), 0) << "the coordinator enters it when the request has ended";
  miner.compute(round, {0, 1});
  EXPECT_THAT(round.updates.row(0), ElementsAre(3, 1));
}

TEST_F(OneMiner, NeitherComputesNorRespondsAfterACrash) {
  go_down(network::WhenDown::crash, 12, 13);
  EXPECT_EQ(respond(), std::nullopt);
  EXPECT_THAT(workload.computed_by, IsEmpty());
}

TEST_F(OneMiner, NeverBeginsIfItCrashesWhileTheAssignmentTravels) {
  go_down(network::WhenDown::crash, 10.25, 10.5);
  const OpenAssignment open =
      miner.work(miner.assignment(round, 0), 1, {.sent = VirtualTime{10s}, .begins = VirtualTime{11s}});
  EXPECT_EQ(open.times.began, kNever);
  EXPECT_EQ(open.times.done, kNever);
}

TEST_F(OneMiner, GoesOnAfterAPause) {
  go_down(network::WhenDown::pause, 12, 15);
  EXPECT_EQ(respond(), 7s);
}

TEST_F(OneMiner, DoesOnlyItsShareOfTheWorkUnlessItsAttackIsPaused) {
  host().work_share = 0.25;
  EXPECT_EQ(respond(), 1s);
  round.paused_attackers = {0, 1};
  EXPECT_EQ(respond(), 4s);
}

// Three cores need two turns for four shards, so two of their six seconds are idle.
TEST_F(OneMiner, GivesEachCoreWholeShards) {
  host().cores = 3;
  AssignedWork assigned = miner.assignment(round, 0);
  EXPECT_DOUBLE_EQ(miner.effort(assigned, 1).compute_s, 2);
  EXPECT_DOUBLE_EQ(miner.effort(assigned, 1).idle_cores, 1.0 / 3);
  assigned.is_on_one_core = true;
  EXPECT_DOUBLE_EQ(miner.effort(assigned, 1).compute_s, 4);
  EXPECT_EQ(miner.effort(assigned, 1).idle_cores, 0);
}

// One core takes the shards of 0.5 and 2.5 Mflop, and the other the two that lie between them.
TEST_F(OneMiner, WaitsForItsBusiestCoreIfShardsDiffer) {
  host().cores = 2;
  const ShardAmounts work_flop{{1e6, 1e6, 1e6, 0.5e6, 0.25e6, 0.75e6, 2.5e6, 1e6}};
  parts.unequal_work = &work_flop;
  EXPECT_EQ(respond(), 3s);
}

TEST_F(OneMiner, BeginsBeforeTheRequestWithItsOwnClock) {
  use_own_clock(VirtualTime{8s}, {});
  EXPECT_EQ(respond(), 1s);
}

TEST_F(OneMiner, WaitsForItsShardsDespiteItsOwnClock) {
  use_own_clock(VirtualTime{8s}, {});
  request.travelling = engine::Travelling::requests;
  EXPECT_EQ(respond(), 4s);
  EXPECT_EQ(clocks->ended(kIndex), VirtualTime{15s});
}

TEST_F(OneMiner, UploadsDuringItsBackwardPass) {
  use_own_clock(VirtualTime{11s}, {.backward = 0.5});
  EXPECT_EQ(respond(), 2s);
}

TEST_F(OneMiner, MissesADeadlineThatPassesDuringItsBackwardPass) {
  use_own_clock(VirtualTime{11s}, {.backward = 0.5});
  request.timeout = 4s;
  EXPECT_EQ(respond(), std::nullopt);
}

}  // namespace
}  // namespace stakemine::protocol::miner_test
