// SPDX-License-Identifier: Apache-2.0
// Requests with a real deadline or a quorum. A slow miner works until its request has ended, so no time is asserted.
#include "stakemine/engine/runtime.hpp"

#include <atomic>
#include <numeric>
#include <thread>

#include <gtest/gtest.h>

namespace stakemine::engine::request_deadlines_test {
namespace {

constexpr Duration kHour = std::chrono::hours{1};

// Actor 0 asks. In the last round, miner 2 is slow, and miner 1 needs a moment.
struct SlowLastRound final : ActorGroup {
  std::uint64_t rounds = 1, last_quorum = 0;
  Duration last_deadline = kHour;
  std::vector<ActorId> targets;
  std::vector<std::uint64_t> sizes;
  std::uint64_t round = 0;
  std::thread::id coordinator;
  std::atomic<int> on_coordinator = 0;
  std::atomic<bool> has_ended = false, has_started = false;
  bool asks_during_start = false, has_given_up = false;
  VirtualTime first_done{};
  std::vector<VirtualTime> arrivals;

  void run(std::uint32_t miners) {
    targets.resize(miners);
    sizes.resize(miners);
    std::iota(targets.begin(), targets.end(), 1U);
    Program program;
    program.add(1, *this, Placement::coordinator_thread);
    program.add(miners, *this, Placement::arena);
    RuntimeOptions options;
    options.threads = 4;
    options.lp_size = 2;
    options.sequential_below = kHour;
    (void)make_wall_runtime(options)->run(program);
  }
  void start(Context& context) override {
    if (context.self() != 0) {
      has_started = true;
      if (asks_during_start) std::this_thread::sleep_for(std::chrono::milliseconds{50});
      return;
    }
    while (asks_during_start && !has_started) std::this_thread::yield();
    coordinator = std::this_thread::get_id();
    ask(context);
  }
  void ask(Context& context) {
    const bool is_last = ++round == rounds;
    context.scatter({.kind = 1,
                     .response_kind = 2,
                     .tag = round,
                     .targets = targets,
                     .bytes = sizes,
                     .deadline = is_last ? last_deadline : kHour,
                     .quorum = is_last ? last_quorum : 0});
  }
  void on_gathered(const Responses& responses, Context& context) override {
    if (round < rounds) {
      ask(context);
      return;
    }
    arrivals.assign(responses.arrivals.begin(), responses.arrivals.end());
    has_ended = true;
  }
  void receive(const Message& message, Context& context) override {
    if (message.target == 0) return;
    if (std::this_thread::get_id() == coordinator) ++on_coordinator;
    if (message.body.as<ScatterItem>().tag == rounds && message.target <= 2) {
      const int most_steps = message.target == 2 ? 30'000 : 1;
      for (int step = 0; step < most_steps && !has_ended; ++step)
        std::this_thread::sleep_for(std::chrono::milliseconds{1});
      if (message.target == 2) has_given_up = !has_ended;
      if (message.target == 1) first_done = context.now();
    }
    context.send(0, 2, message.body, 8);
  }
};

TEST(PunctualRequest, EndsAtItsDeadlineAfterManyCheapRounds) {
  SlowLastRound actors;
  actors.rounds = 100;
  actors.last_deadline = std::chrono::milliseconds{20};
  actors.run(4);
  EXPECT_EQ(actors.arrivals[1], kNever);
  EXPECT_EQ(actors.on_coordinator, 0);
}

TEST(PunctualRequest, GetsAResponseWhenItIsDoneAndBeforeItsSlowNeighbourIs) {
  SlowLastRound actors;
  actors.last_quorum = 99;
  actors.run(100);
  EXPECT_FALSE(actors.has_given_up);
  EXPECT_NE(actors.arrivals[0], kNever);
  EXPECT_GE(actors.arrivals[0], actors.first_done);
}

TEST(PunctualRequest, IsPunctualInATurnThatBeganBeforeIt) {
  SlowLastRound actors;
  actors.last_quorum = 1;
  actors.asks_during_start = true;
  actors.run(2);
  EXPECT_FALSE(actors.has_given_up);
}

}  // namespace
}  // namespace stakemine::engine::request_deadlines_test
