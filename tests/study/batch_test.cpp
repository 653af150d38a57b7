// SPDX-License-Identifier: Apache-2.0
#include "study/batch/batch.hpp"

#include "stakemine/core/error.hpp"

#include "study/batch/run_queue.hpp"

#include <latch>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::study::batch_test {

using Threads = std::vector<unsigned>;

std::vector<RunNeeds> equal_runs(std::size_t count, double bytes, RunNeeds::Isolation isolation = {}) {
  return std::vector<RunNeeds>(count, {bytes, isolation});
}

// The threads of each run that the rank can get now.
Threads take_all(RunQueue& queue, std::size_t rank) {
  Threads threads;
  while (const auto grant = queue.take(rank)) threads.push_back(grant->threads);
  return threads;
}

TEST(RunQueue, StartsAsManyRunsAsFitIntoMemory) {
  RunQueue queue{equal_runs(20, 30), {{6, 100}}};
  EXPECT_EQ(take_all(queue, 0), (Threads{2, 2, 2}));
  queue.end(0, {.index = 1, .threads = 2});
  EXPECT_EQ(take_all(queue, 0), Threads{2});
}

TEST(RunQueue, DividesTheThreadsAmongFewRuns) {
  RunQueue queue{equal_runs(4, 1), {{8, 100}, {4, 100}}};
  EXPECT_EQ(take_all(queue, 0), (Threads{4, 4}));
  EXPECT_EQ(take_all(queue, 1), (Threads{2, 2}));
}

TEST(RunQueue, RanksShareTheMemoryOfTheirMachine) {
  for (const auto& runs : {equal_runs(9, 60), equal_runs(9, 500), equal_runs(9, 0, RunNeeds::Isolation::machine)}) {
    RunQueue queue{runs, {{1, 100, "a", 100}, {1, 100, "a", 100}, {1, 100, "b", 100}}};
    EXPECT_EQ(take_all(queue, 0), Threads{1});
    EXPECT_EQ(take_all(queue, 1), Threads{});
    EXPECT_EQ(take_all(queue, 2), Threads{1});
  }
}

TEST(RunQueue, OnlyRunsOfOneThreadWaitOnAnotherRank) {
  RunQueue small{equal_runs(99, 1), {{2, 100}, {2, 100}}};
  EXPECT_EQ(take_all(small, 1), (Threads{1, 1, 1, 1}));
  RunQueue timed{equal_runs(99, 1, RunNeeds::Isolation::process), {{2, 100}, {2, 100}}};
  EXPECT_EQ(take_all(timed, 1), Threads{2});
}

TEST(RunBatch, KeepsTheRunBesideAFailureAndReportsTheFirstError) {
  std::latch together{3};
  std::vector<std::size_t> stored;
  RunBatch batch;
  batch.count = 3;
  batch.needs = [](std::size_t /*index*/) { return RunNeeds{}; };
  batch.run = [&](const RunGrant& grant, Archive& /*result*/) {
    together.arrive_and_wait();
    if (grant.index == 1) throw UserError("first");
    if (grant.index == 2) throw RunError("second");
  };
  batch.store = [&](std::size_t index, Archive& /*result*/) { stored.push_back(index); };
  EXPECT_THROW((void)run_batch(batch, {3, 100, {}}), UserError);
  EXPECT_EQ(stored, std::vector<std::size_t>{0});
}

}  // namespace stakemine::study::batch_test
