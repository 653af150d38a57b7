// SPDX-License-Identifier: Apache-2.0
// Every invariant must be able to fail. Each has a bug that is planted between the engine and the actors of a load.
#include "stress/broken_of.hpp"
#include "stress/engine_checks.hpp"
#include "stress/load/loads.hpp"
#include "stress/result_checks.hpp"

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace stakemine::stress::planted_faults_test {
namespace {

using engine::ActorGroup;
using engine::Context;
using engine::Message;

/// Delivers a message wrongly.
using Delivery = std::function<void(Message message, ActorGroup& actors, Context& context)>;

/// Calls a function in the middle of a handler, when it sends for the first time.
class Interrupting final : public Context {
 public:
  Interrupting(Context& real, std::function<void()> interrupt) : real_(real), interrupt_(std::move(interrupt)) {}

  engine::Sent send(engine::ActorId target, std::uint32_t kind, const engine::Body& body, std::uint64_t bytes,
                    Duration after) override {
    const engine::Sent sent = real_.send(target, kind, body, bytes, after);
    if (interrupt_) std::exchange(interrupt_, nullptr)();
    return sent;
  }
  [[nodiscard]] engine::ActorId self() const override { return real_.self(); }
  [[nodiscard]] VirtualTime now() const override { return real_.now(); }
  void scatter(const engine::ScatterRequest& request) override { real_.scatter(request); }
  engine::TimerId set_timer(Duration after, std::uint32_t kind, const engine::Body& body) override {
    return real_.set_timer(after, kind, body);
  }
  bool cancel(engine::TimerId timer) override { return real_.cancel(timer); }
  void note(std::uint64_t value) override { real_.note(value); }
  void stop() override { real_.stop(); }
  [[nodiscard]] engine::Totals totals() const override { return real_.totals(); }

 private:
  Context& real_;
  std::function<void()> interrupt_;
};

/// Passes all events on, except that the third and the fourth of actor 0 go through the bug.
class Faulty final : public ActorGroup {
 public:
  Faulty(ActorGroup& actors, const Delivery& bug) : actors_(actors), bug_(bug) {}

  void start(Context& context) override { actors_.start(context); }
  void receive(const Message& message, Context& context) override {
    const int number = message.target == 0 ? ++events_ : 0;
    if (bug_ && (number == 3 || number == 4)) {
      bug_(message, actors_, context);
      return;
    }
    actors_.receive(message, context);
  }

 private:
  ActorGroup& actors_;
  const Delivery& bug_;
  int events_ = 0;
};

struct Bug {
  const char* load = "many_to_one";
  Delivery delivery{};
  std::uint64_t real_capacity = 64;  ///< the checks are told 64
  std::uint64_t uncounted = 0;       ///< messages that the engine leaves out of its totals
};

std::set<Invariant> broken_by(const Bug& bug) {
  const auto load = Load::family().choose(bug.load).make();
  const LoadRequest request{.actors = 8, .seed = 3, .rounds = 2};
  const auto real = load->build(request), simulated = load->build(request);
  const engine::ConstantDelay delay{std::chrono::microseconds{5}};
  (void)engine::make_virtual_runtime({}, delay)->run(simulated->program());

  std::deque<Faulty> groups;
  engine::Program program;
  const engine::Program sound = real->program();
  for (const engine::Program::Part& part : sound.parts())
    program.add(part.actors.count, groups.emplace_back(*part.group, bug.delivery), part.placement);
  engine::RuntimeOptions options;
  options.threads = 1;
  options.sequential_below = Duration{0};  // The bugs touch other actors, so only one thread may run the arena.
  options.mailbox.capacity = bug.real_capacity;
  engine::RunReport report = engine::make_wall_runtime(options)->run(program);
  report.totals.sent -= bug.uncounted;
  report.totals.delivered -= bug.uncounted;
  // The engine's own figures of its mailboxes must not be needed.
  for (engine::MailboxReport& mailbox : report.mailboxes) mailbox.counters.high_water = 0;

  compare_books(report, *real);
  check_mailboxes(report, {.capacity = 64}, *real);
  compare_loads(*real, *simulated, request.rounds, real->verdicts());
  return broken_of(real->verdicts());
}

void lose(const Message&, ActorGroup&, Context&) {}

void deliver_twice(const Message& message, ActorGroup& actors, Context& context) {
  actors.receive(message, context);
  actors.receive(message, context);
}

void misdeliver(Message message, ActorGroup& actors, Context& context) {
  message.target = message.source % 7 + 1;
  actors.receive(message, context);
}

void damage(Message message, ActorGroup& actors, Context& context) {
  message.body.bytes[0] ^= std::byte{1};
  actors.receive(message, context);
}

Delivery swap_two() {
  return [held = std::optional<Message>{}](const Message& message, ActorGroup& actors, Context& context) mutable {
    if (!held) {
      held = message;
      return;
    }
    actors.receive(message, context);
    actors.receive(*held, context);
  };
}

// Starts the actor again, since that handler sends, and delivers another message meanwhile.
void overlap(const Message&, ActorGroup& actors, Context& context) {
  Interrupting interrupted{context, [&] { actors.receive(Message{}, context); }};
  actors.start(interrupted);
}

const std::map<Invariant, Bug> kBugs{
    {Invariant::not_lost, {.delivery = lose}},
    {Invariant::not_duplicated, {.delivery = deliver_twice}},
    {Invariant::not_invented, {.delivery = misdeliver}},
    {Invariant::not_torn, {.delivery = damage}},
    {Invariant::in_order, {.delivery = swap_two()}},
    {Invariant::one_at_a_time, {.load = "scatter_gather", .delivery = overlap}},
    {Invariant::bounds_held, {.real_capacity = 1'000'000}},
    {Invariant::books_agree, {.uncounted = 1}},
    {Invariant::shards_counted_once, {.load = "scatter_gather", .delivery = deliver_twice}},
    {Invariant::timers_once, {.load = "timers", .delivery = lose}},
    {Invariant::stake_conserved, {.delivery = deliver_twice}},
    {Invariant::quiescent, {.delivery = [](const Message&, ActorGroup&, Context& context) { context.stop(); }}},
    {Invariant::equals_virtual, {.delivery = lose}},
};

// Only networks have the later ones. real_threads_test.cpp and round_checker_test.cpp plant their faults.
TEST(PlantedFaults, BreakEveryInvariant) {
  for (std::size_t index = 0; index < static_cast<std::size_t>(Invariant::equals_replay); ++index) {
    const auto invariant = static_cast<Invariant>(index);
    ASSERT_TRUE(kBugs.contains(invariant)) << invariant_name(invariant);
    EXPECT_THAT(broken_by(kBugs.at(invariant)), testing::Contains(invariant)) << invariant_name(invariant);
  }
}

TEST(PlantedFaults, AreNeededToBreakOne) {
  for (const char* load : {"many_to_one", "scatter_gather", "timers"})
    EXPECT_THAT(broken_by({.load = load}), testing::IsEmpty()) << load;
}

}  // namespace
}  // namespace stakemine::stress::planted_faults_test
