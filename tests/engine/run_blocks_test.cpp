// SPDX-License-Identifier: Apache-2.0
// Tests of Context::run_blocks and Context::run_beside.
#include "stakemine/engine/runtime.hpp"

#include "engine/scripted_group.hpp"

#include <atomic>
#include <condition_variable>
#include <future>
#include <mutex>
#include <set>
#include <stdexcept>
#include <thread>

#include <gtest/gtest.h>

namespace stakemine::engine::run_blocks_test {
namespace {

using namespace std::chrono_literals;

// Runs `use` as the start of an actor on the coordinator's thread, with `others` more actors in the arena.
void run_with(unsigned threads, std::uint32_t others, const std::function<void(Context&)>& use) {
  ScriptedGroup actor([](const Message&, Context&) {}, use);
  ScriptedGroup rest([](const Message&, Context&) {});
  Program program;
  program.add(1, actor, Placement::coordinator_thread);
  if (others > 0) program.add(others, rest, Placement::arena);
  const ConstantDelay delay(Duration{10});
  RuntimeOptions options;
  options.threads = threads;
  options.sequential_below = Duration{0};
  (void)make_virtual_runtime(options, delay)->run(program);
}

TEST(RunBlocks, RunsEachBlockOnce) {
  for (const unsigned threads : {1U, 2U, 3U, 8U})
    for (const std::uint32_t others : {0U, 5U})
      run_with(threads, others, [](Context& context) {
        for (const std::size_t count : {0U, 1U, 2U, 100U}) {
          std::vector<std::atomic<int>> calls(count);
          context.run_blocks(count, [&](std::size_t block) { ++calls[block]; });
          for (const auto& times : calls) EXPECT_EQ(times, 1);
        }
      });
}

// The first block waits until a second thread runs a block.
TEST(RunBlocks, UsesSeveralThreadsBeforeTheOtherActorsStart) {
  std::set<std::thread::id> used_threads;
  run_with(2, 5, [&](Context& context) {
    std::mutex guard;
    std::condition_variable changed;
    context.run_blocks(50, [&](std::size_t) {
      std::unique_lock lock{guard};
      used_threads.insert(std::this_thread::get_id());
      changed.notify_all();
      changed.wait_for(lock, 20s, [&] { return used_threads.size() == 2; });
    });
  });
  EXPECT_EQ(used_threads.size(), 2U);
}

TEST(RunBlocks, UsesOnlyTheCallersThreadWhileThePoolIsBusy) {
  std::set<std::thread::id> used_threads;
  run_with(2, 0, [&](Context& context) {
    const auto own = [&] {
      context.run_blocks(50, [&](std::size_t) { used_threads.insert(std::this_thread::get_id()); });
    };
    context.run_beside(own, [] {});
    EXPECT_EQ(used_threads, std::set{std::this_thread::get_id()});
  });
}

TEST(RunBlocks, RethrowsTheExceptionOfTheLowestBlock) {
  for (const unsigned threads : {1U, 3U})
    run_with(threads, 0, [](Context& context) {
      try {
        context.run_blocks(40, [](std::size_t block) {
          if (block % 10 == 7) throw std::runtime_error(std::to_string(block));
        });
        ADD_FAILURE();
      } catch (const std::runtime_error& error) {
        EXPECT_STREQ(error.what(), "7");
      }
    });
}

TEST(RunBeside, KeepsTheOwnWorkOnTheCallersThread) {
  run_with(2, 5, [](Context& context) {
    std::promise<std::thread::id> other_thread;
    std::future<std::thread::id> other_has_run = other_thread.get_future();
    std::thread::id own_thread;
    const auto own = [&] {
      own_thread = std::this_thread::get_id();
      other_has_run.wait_for(20s);
    };
    context.run_beside(own, [&] { other_thread.set_value(std::this_thread::get_id()); });
    EXPECT_EQ(own_thread, std::this_thread::get_id());
    EXPECT_NE(other_has_run.get(), own_thread);
  });
}

TEST(RunBeside, RethrowsTheExceptionOfEitherWork) {
  const auto fail = [] { throw std::runtime_error("failed"); };
  for (const unsigned threads : {1U, 2U})
    run_with(threads, 0, [&](Context& context) {
      EXPECT_THROW(context.run_beside(fail, [] {}), std::runtime_error);
      EXPECT_THROW(context.run_beside([] {}, fail), std::runtime_error);
    });
}

}  // namespace
}  // namespace stakemine::engine::run_blocks_test
