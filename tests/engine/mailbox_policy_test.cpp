// SPDX-License-Identifier: Apache-2.0
// Tests of each policy for full mailboxes, in the wall-clock runtime.
#include "stakemine/engine/runtime.hpp"

#include "engine/scripted_group.hpp"

#include <algorithm>
#include <atomic>
#include <numeric>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

namespace stakemine::engine::mailbox_policy_test {
namespace {

constexpr std::uint32_t kProducers = 60;
constexpr std::uint64_t kCapacity = 100;

/// Many producers send to one slow consumer.
struct Flood {
  explicit Flood(std::uint32_t messages_each)
      : consumer([this](const Message& message, Context&) {
          std::uint64_t& last = last_from[message.source];
          const auto sent = message.body.as<std::uint64_t>();
          out_of_order += sent <= last ? 1 : 0;
          last = sent;
          ++received;
          if (received % 64 == 0) std::this_thread::sleep_for(std::chrono::microseconds{20});
        }),
        producers([this, messages_each](const Message& message, Context& context) {
          if (message.kind == 1) {
            for (std::uint32_t i = 0; i < messages_each; ++i)
              refused += context.send(0, 2, Body::of(++sent_by[context.self()]), 8) == Sent::refused ? 1 : 0;
            if (message.bytes > 1) context.send(context.self(), 1, Body{}, message.bytes - 1);
          }
        }),
        starter([](const Message&, Context&) {},
                [](Context& context) {
                  for (ActorId producer = 1; producer <= kProducers; ++producer) context.send(producer, 1, Body{}, 20);
                }) {
    program.add(1, consumer, Placement::arena);
    program.add(kProducers, producers, Placement::arena);
    program.add(1, starter, Placement::coordinator_thread);
  }

  RunReport run(MailboxPolicy policy, unsigned threads) {
    RuntimeOptions options;
    options.threads = threads;
    options.mailbox = {.capacity = kCapacity, .policy = policy};
    return make_wall_runtime(options)->run(program);
  }

  std::vector<std::uint64_t> last_from = std::vector<std::uint64_t>(kProducers + 1);
  std::vector<std::uint64_t> sent_by = last_from;
  std::uint64_t received = 0, out_of_order = 0;
  std::atomic<std::uint64_t> refused{0};
  ScriptedGroup consumer, producers, starter;
  Program program;
};

constexpr std::uint64_t kSent = std::uint64_t{kProducers} * 20 * 10;

TEST(MailboxPolicy, BlockMakesSendersWaitAndLosesNothing) {
  for (const unsigned threads : {1U, 2U, 4U}) {
    Flood flood(10);
    const RunReport report = flood.run(MailboxPolicy::block, threads);
    EXPECT_EQ(report.ending, Ending::quiescent);
    EXPECT_EQ(flood.received, kSent);
    EXPECT_EQ(flood.out_of_order, 0U);
    const MailboxCounters& counters = report.mailboxes[0].counters;
    EXPECT_LT(counters.high_water, kCapacity + threads * 10);
    EXPECT_GT(counters.blocked, 0U);
  }
}

TEST(MailboxPolicy, RefuseTellsTheSender) {
  Flood flood(10);
  const RunReport report = flood.run(MailboxPolicy::refuse, 2);
  const MailboxCounters& counters = report.mailboxes[0].counters;
  EXPECT_LE(counters.high_water, kCapacity);
  EXPECT_EQ(counters.refused, flood.refused.load());
  EXPECT_GT(flood.refused.load(), 0U);
  EXPECT_EQ(flood.received + flood.refused.load(), kSent);
  EXPECT_EQ(flood.out_of_order, 0U);
  EXPECT_EQ(report.undelivered, 0U);
}

TEST(MailboxPolicy, DropOldestLosesTheOldestAndCountsThem) {
  Flood flood(10);
  const RunReport report = flood.run(MailboxPolicy::drop_oldest, 2);
  const MailboxCounters& counters = report.mailboxes[0].counters;
  EXPECT_GT(counters.dropped, 0U);
  EXPECT_EQ(report.dropped, counters.dropped);
  EXPECT_EQ(flood.received + counters.dropped, kSent);
  EXPECT_EQ(flood.out_of_order, 0U);
  EXPECT_EQ(report.undelivered, 0U);
}

/// Counts the messages that were sent to one actor and that it has not received.
struct InTransit {
  void send(Context& context, ActorId target, std::uint32_t count) {
    for (std::uint32_t i = 0; i < count; ++i) context.send(target, 2, Body{}, 0);
    now.fetch_add(count);
  }
  void receive() {
    most = std::max(most, now.fetch_sub(1));
    ++received;
  }

  std::atomic<std::int64_t> now{0};
  std::int64_t most = 0, received = 0;
};

RunReport run_blocking(const Program& program, unsigned threads, std::uint64_t capacity) {
  RuntimeOptions options;
  options.threads = threads;
  options.mailbox.capacity = capacity;
  return make_wall_runtime(options)->run(program);
}

// Actors 2 … 499 send to actor 1, which sends three messages to actor 0 for each. All of them share processes.
TEST(MailboxPolicy, AChainOfFullMailboxesKeepsItsBounds) {
  for (const std::uint64_t capacity : {64U, 1000U})
    for (const unsigned threads : {1U, 3U}) {
      InTransit middle, last;
      ScriptedGroup actors(
          [&](const Message& message, Context& context) {
            if (message.target == 0) return last.receive();
            if (message.target > 1) return middle.send(context, 1, 20);
            middle.receive();
            last.send(context, 0, 3);
          },
          [](Context& context) {
            for (ActorId actor = 2; actor < 500; ++actor) context.send(actor, 1, Body{}, 0);
          });
      Program program;
      program.add(500, actors, Placement::arena);
      EXPECT_EQ(run_blocking(program, threads, capacity).ending, Ending::quiescent);
      EXPECT_EQ(last.received, 498 * 20 * 3);
      EXPECT_LE(std::max(middle.most, last.most), static_cast<std::int64_t>(capacity + (threads + 1) * 20));
    }
}

// The receivers of one scatter request each send to a third actor. That actor sends nothing to itself: it must run
// while its mailbox is full, so its own messages are a cycle, for which the bound does not hold.
TEST(MailboxPolicy, AFullMailboxInterruptsAScatterRequest) {
  constexpr std::uint32_t kTargets = 600;
  std::vector<ActorId> targets(kTargets);
  std::iota(targets.begin(), targets.end(), 1);
  const std::vector<std::uint64_t> bytes(kTargets);
  struct Requester final : ActorGroup {
    void start(Context& context) override { context.scatter(request); }
    void receive(const Message&, Context&) override {}
    void on_gathered(const Responses& responses, Context&) override { gathered = responses.count; }
    ScatterRequest request;
    std::uint64_t gathered = 0;
  } requester;
  requester.request = {.kind = 1, .response_kind = 3, .tag = 1, .targets = targets, .bytes = bytes, .deadline = {}};
  InTransit third;
  ScriptedGroup actors([&](const Message& message, Context& context) {
    if (message.kind == 2) return third.receive();
    if (message.target != 5) third.send(context, 5, 30);
    context.send(0, 3, message.body, 0);
  });
  Program program;
  program.add(1, requester, Placement::coordinator_thread);
  program.add(kTargets, actors, Placement::arena);
  EXPECT_EQ(run_blocking(program, 2, 64).undelivered, 0U);
  EXPECT_EQ(requester.gathered, kTargets);
  EXPECT_EQ(third.received, (kTargets - 1) * 30);
  EXPECT_LE(third.most, 64 + 2 * 30);
}

// Actors 0 and 1 pass 300 messages back and forth for ever. Actor 2 needs many turns before it stops the run.
TEST(MailboxPolicy, ACycleOfFullMailboxesDoesNotStarveOtherActors) {
  for (const unsigned threads : {1U, 3U}) {
    ScriptedGroup actors(
        [](const Message& message, Context& context) {
          if (message.target < 2) {
            context.send(1 - message.target, 1, Body{}, 0);
          } else if (message.bytes == 0) {
            context.stop();
          } else {
            context.send(5 - message.target, 1, Body{}, message.bytes - 1);
          }
        },
        [](Context& context) {
          for (int i = 0; i < 300; ++i) context.send(1, 1, Body{}, 0);
          context.send(2, 1, Body{}, 20);
        });
    Program program;
    program.add(4, actors, Placement::arena);
    EXPECT_EQ(run_blocking(program, threads, 64).ending, Ending::stopped);
  }
}

/// All actors send to all others. Without the exception for cycles, this would deadlock.
TEST(MailboxPolicy, CyclesOfWaitingSendersExceedTheCapacityInsteadOfDeadlocking) {
  std::atomic<std::uint64_t> received{0};
  ScriptedGroup actors(
      [&](const Message& message, Context& context) {
        received.fetch_add(1);
        const auto left = message.body.as<std::uint32_t>();
        if (left == 0) return;
        for (std::uint32_t i = 0; i < 3; ++i)
          for (ActorId actor = 0; actor < 12; ++actor) context.send(actor, 1, Body::of(left - 1), 0);
      },
      [](Context& context) {
        for (ActorId actor = 0; actor < 12; ++actor) context.send(actor, 1, Body::of(std::uint32_t{2}), 0);
      });
  Program program;
  program.add(12, actors, Placement::arena);
  RuntimeOptions options;
  options.threads = 3;
  options.lp_size = 2;
  options.mailbox.capacity = 64;
  const RunReport report = make_wall_runtime(options)->run(program);
  EXPECT_EQ(report.ending, Ending::quiescent);
  EXPECT_EQ(received.load(), 12U * (1 + 36 + 36 * 36));
  EXPECT_EQ(report.undelivered, 0U);
}

}  // namespace
}  // namespace stakemine::engine::mailbox_policy_test
