// SPDX-License-Identifier: Apache-2.0
// A law: with loss, partitions and unequal delays, the virtual, the wall-clock and the chaotic runtime all end. They
// deliver the same messages if neither the loss nor the sending depends on the time.
#include "stakemine/core/random.hpp"
#include "stakemine/engine/chaos.hpp"

#include "engine/scripted_group.hpp"

#include <algorithm>
#include <functional>
#include <numeric>
#include <optional>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::engine::lossy_links_test {
namespace {

using std::chrono::microseconds;
using Numbers = std::vector<std::uint64_t>;

constexpr ActorId kActors = 12;
constexpr microseconds kLatency{20};

enum class Clock { simulated, wall, chaotic };
constexpr Clock kClocks[] = {Clock::simulated, Clock::wall, Clock::chaotic};

struct Links final : Delay {
  explicit Links(std::function<bool(const Message&)> is_lost) : loses(std::move(is_lost)) {}

  [[nodiscard]] Duration lookahead() const override { return kLatency; }
  [[nodiscard]] VirtualTime arrival(const Message& message) const override {
    KeyedRandom random{1, Purpose::latency, message.source, message.sequence};
    return loses(message) ? kNever : message.time + kLatency * static_cast<int>(1 + random.below(10));
  }

  std::function<bool(const Message&)> loses;
};

// The seed also chooses the options, on which no delivery may depend.
RunReport run_to_end(const Program& program, const Links& links, Clock clock, std::uint32_t seed) {
  RuntimeOptions options;
  options.threads = 1 + seed % 3;
  options.lp_size = seed % 5;
  options.sequential_below = {};
  options.delay = &links;
  options.delay_scale = seed % 7 == 0 ? 0 : 1;
  const auto runtime = [&] {
    if (clock == Clock::simulated) return make_virtual_runtime(options, links);
    return clock == Clock::wall ? make_wall_runtime(options) : make_chaotic_wall_runtime(options, {.seed = seed});
  }();
  RunReport report = runtime->run(program);
  EXPECT_EQ(report.ending, Ending::quiescent);
  EXPECT_EQ(report.undelivered, 0U);
  return report;
}

// Rumours form a tree: the receiver of number n passes on the numbers 4 n + 1 to 4 n + 4.
std::vector<Message> rumours_after(std::uint64_t number, ActorId source) {
  std::vector<Message> rumours;
  for (std::uint64_t next = 4 * number + 1; next <= 4 * number + 4 && next < 1000; ++next) {
    const auto target = static_cast<ActorId>(KeyedRandom{1, Purpose::test, next}.below(kActors));
    rumours.push_back({.source = source, .target = target, .body = Body::of(next)});
  }
  return rumours;
}

struct Spread {
  std::vector<Numbers> received = std::vector<Numbers>(kActors);  // by actor, ascending
  std::uint64_t dropped = 0;
};

Spread spread_without_engine(const Links& links) {
  Spread spread;
  std::vector<Message> sent = rumours_after(0, 0);
  for (std::size_t next = 0; next < sent.size(); ++next) {
    const Message message = sent[next];
    if (links.loses(message)) {
      ++spread.dropped;
      continue;
    }
    const auto number = message.body.as<std::uint64_t>();
    spread.received[message.target].push_back(number);
    for (const Message& rumour : rumours_after(number, message.target)) sent.push_back(rumour);
  }
  return spread;
}

Spread spread_in(Clock clock, const Links& links, std::uint32_t seed) {
  Spread spread;
  const auto pass_on = [](std::uint64_t number, Context& context) {
    for (const Message& rumour : rumours_after(number, context.self())) context.send(rumour.target, 1, rumour.body, 8);
  };
  ScriptedGroup actors(
      [&](const Message& message, Context& context) {
        spread.received[context.self()].push_back(message.body.as<std::uint64_t>());
        pass_on(message.body.as<std::uint64_t>(), context);
      },
      [&](Context& context) {
        if (context.self() == 0) pass_on(0, context);
      });
  Program program;
  program.add(1, actors, Placement::coordinator_thread);
  program.add(kActors - 1, actors, Placement::arena);
  spread.dropped = run_to_end(program, links, clock, seed).dropped;
  for (Numbers& numbers : spread.received) std::sort(numbers.begin(), numbers.end());
  return spread;
}

TEST(LossyLinks, AllRuntimesEndAndDeliverTheSameMessages) {
  std::uint64_t dropped = 0;
  for (std::uint32_t seed = 0; seed < 16; ++seed) {
    const ActorId first_cut_off = kActors - seed / 4;
    const Links links{[=](const Message& message) {
      return (message.source < first_cut_off) != (message.target < first_cut_off) ||
             KeyedRandom{seed, Purpose::message_fault, message.body.as<std::uint64_t>()}.below(10) < seed % 4;
    }};
    const Spread expected = spread_without_engine(links);
    dropped += expected.dropped;
    for (const Clock clock : kClocks) {
      SCOPED_TRACE(testing::Message{} << "seed " << seed << ", clock " << static_cast<int>(clock));
      const Spread spread = spread_in(clock, links, seed);
      ASSERT_EQ(spread.received, expected.received);
      ASSERT_EQ(spread.dropped, expected.dropped);
    }
  }
  EXPECT_GT(dropped, 500U);
}

TEST(LossyLinks, ARetryArrivesAfterAPartitionHasHealed) {
  const Links links{[](const Message& message) { return message.time < VirtualTime{100 * kLatency}; }};
  for (const Clock clock : kClocks) {
    bool is_answered = false;
    const auto ask = [&](Context& context) {
      if (is_answered) return;
      context.send(1, 1, {}, 8);
      context.set_timer(30 * kLatency, 1, {});
    };
    ScriptedGroup client(
        [&](const Message& message, Context& context) {
          if (message.origin == Origin::message) is_answered = true;
          ask(context);
        },
        ask);
    ScriptedGroup server([](const Message&, Context& context) { context.send(0, 1, {}, 8); });
    Program program;
    program.add(1, client, Placement::arena);
    program.add(1, server, Placement::arena);
    run_to_end(program, links, clock, 1);
    EXPECT_TRUE(is_answered);
  }
}

// Actor 0 makes a note, and then asks all others. The last one does not respond.
struct Poll final : ActorGroup {
  explicit Poll(Guarantee given) : promise(given) {
    std::iota(targets.begin(), targets.end(), 1U);
    program.add(1, *this, Placement::coordinator_thread);
    program.add(kActors - 1, *this, Placement::arena);
  }

  [[nodiscard]] Guarantee guarantee() const override { return promise; }
  void start(Context& context) override {
    if (context.self() != 0) return;
    context.note(0);
    ScatterRequest request;
    request.tag = polls;
    request.targets = targets;
    request.bytes = bytes;
    request.deadline = deadline;
    context.scatter(request);
  }
  void receive(const Message& message, Context& context) override {
    if (context.self() == 0) return;
    ++asked[context.self()];
    if (context.self() != targets.back()) context.send(0, 0, message.body, 8);
  }
  void on_gathered(const Responses&, Context& context) override {
    if (++polls < 2) start(context);
  }

  Guarantee promise;
  Duration deadline{};
  std::vector<ActorId> targets = std::vector<ActorId>(kActors - 1);
  Numbers bytes = Numbers(kActors - 1, 8), asked = Numbers(kActors);
  std::uint64_t polls = 0;
  Program program;
};

// The requests to actor a have the numbers 1 + a and 14 + a, since notes and deadlines have numbers too.
TEST(LossyLinks, ScatterRequestsLoseTheSameMessagesOnEveryPath) {
  const Links links{[](const Message& message) { return message.sequence % 5 == 0 || message.source == 2; }};
  for (const Clock clock : kClocks)
    for (const Guarantee promise : {Guarantee::none, Guarantee::responds_only})
      for (const int latencies : {5, 11, 30}) {  // Requests are late, responses are late, or nothing is.
        Poll poll{promise};
        poll.deadline = latencies * kLatency;
        EXPECT_EQ(run_to_end(poll.program, links, clock, 1).dropped, 5U + 2U);
        EXPECT_EQ(poll.asked, (Numbers{0, 1, 2, 2, 1, 2, 1, 2, 2, 1, 2, 1}));
      }
}

TEST(LossyLinks, ARunRestsAfterALossAndResumesWithItsCount) {
  const Links links{[](const Message&) { return true; }};
  std::optional<RunState> state;
  ScriptedGroup actor([](const Message&, Context&) {},
                      [&](Context& context) {
                        context.send(0, 1, {}, 8);
                        if (!state) state = context.at_rest();
                      });
  Program program;
  program.add(1, actor, Placement::coordinator_thread);
  run_to_end(program, links, Clock::simulated, 0);
  ASSERT_TRUE(state);
  RuntimeOptions options;
  options.begin = &*state;
  EXPECT_EQ(make_virtual_runtime(options, links)->run(program).dropped, 2U);
}

}  // namespace
}  // namespace stakemine::engine::lossy_links_test
