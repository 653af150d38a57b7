// SPDX-License-Identifier: Apache-2.0
#include "stakemine/core/random.hpp"
#include "stakemine/engine/explore.hpp"
#include "stakemine/engine/runtime.hpp"

#include <iostream>
#include <vector>

namespace engine = stakemine::engine;
using stakemine::VirtualTime;
using std::chrono::milliseconds;

constexpr engine::ActorId kNodes = 100, kCrashing = 42;
constexpr std::uint32_t kBeats = 20, kCrashAfter = 5, kBytes = 64;
constexpr milliseconds kPeriod{50}, kPatience{230};
enum Kind : std::uint32_t { tick, heartbeat, timeout };

// Loses 5 % of the messages, and delays the others by 10 to 19 ms.
struct LossyLink final : engine::Delay {
  [[nodiscard]] stakemine::Duration lookahead() const override { return milliseconds{10}; }
  [[nodiscard]] VirtualTime arrival(const engine::Message& sent) const override {
    stakemine::KeyedRandom random{1, stakemine::Purpose::message_fault, sent.source, sent.body.as<std::uint32_t>()};
    return random.uniform() < 0.05 ? stakemine::kNever : sent.time + milliseconds{10 + random.below(10)};
  }
};

// Sends heartbeats to the next node of the ring, and suspects the previous node if that is silent for too long.
struct Node final : engine::ActorGroup {
  void start(engine::Context& context) override {
    beat(context);
    watch(context);
  }
  void receive(const engine::Message& message, engine::Context& context) override {
    if (beats == (context.self() == kCrashing ? kCrashAfter : kBeats)) return;  // It has crashed or finished.
    if (message.kind == tick) beat(context);
    if (message.kind == heartbeat) watch(context);
    if (message.kind == timeout && (has_race || message.body.as<int>() == latest_timer)) {
      suspected_at = context.now();
      if (suspected_at < heard_at + kPatience) ++early_suspicions;
    }
  }
  void beat(engine::Context& context) {
    context.send((context.self() + 1) % kNodes, heartbeat, engine::Body::of(++beats), kBytes);
    context.set_timer(kPeriod, tick, {});
  }
  void watch(engine::Context& context) {
    heard_at = context.now();
    context.cancel(timer);
    timer = context.set_timer(kPatience, timeout, engine::Body::of(++latest_timer));
  }

  bool has_race = false;
  std::uint32_t beats = 0;
  int latest_timer = 0, early_suspicions = 0;
  engine::TimerId timer;
  VirtualTime heard_at{}, suspected_at = stakemine::kNever;
};

engine::Program ring_of(std::vector<Node>& nodes) {
  engine::Program program;
  for (Node& node : nodes) program.add(1, node, engine::Placement::arena);
  return program;
}

void detect(const char* clock, engine::Runtime& runtime) {
  std::vector<Node> nodes(kNodes);
  const engine::RunReport report = runtime.run(ring_of(nodes));
  std::cout << clock << ": " << report.dropped << " of " << report.totals.sent << " heartbeats lost";
  for (engine::ActorId node = 0; node < kNodes; ++node)
    if (const VirtualTime at = nodes[(node + 1) % kNodes].suspected_at; at != stakemine::kNever)
      std::cout << ", node " << node << " suspected at " << at.time_since_epoch() / milliseconds{1} << " ms";
  std::cout << '\n';
}

// Tries the schedules up to seed 10, and returns the first seed with which a node suspects another one too early.
std::uint64_t search(const Node& prototype, std::uint64_t seed) {
  for (; seed <= 10; ++seed) {
    std::vector<Node> nodes(kNodes, prototype);
    const engine::Explored explored = engine::explore(ring_of(nodes), {.seed = seed});
    for (engine::ActorId node = 0; node < kNodes; ++node) {
      if (nodes[node].early_suspicions == 0) continue;
      std::cout << "seed " << seed << ": node " << node << " suspects too early, schedule " << explored.hash << '\n';
      return seed;
    }
  }
  std::cout << "no schedule fails\n";
  return seed;
}

int main() {
  const LossyLink link;
  detect("virtual time", *engine::make_virtual_runtime({}, link));

  engine::RuntimeOptions options;
  options.threads = 4;
  options.delay = &link;
  detect("real threads", *engine::make_wall_runtime(options));

  Node racy;
  racy.has_race = true;
  const std::uint64_t seed = search(racy, 1);
  search(racy, seed);  // The same seed gives the same schedule.
  search(Node{}, 1);
}
