// SPDX-License-Identifier: Apache-2.0
// A request that ends at a quorum, while its other messages are still on their way.
#include "stakemine/engine/runtime.hpp"

#include <numeric>

#include <gtest/gtest.h>

namespace stakemine::engine {
namespace {

struct AsksForHalf final : ActorGroup {
  std::vector<ActorId> targets = std::vector<ActorId>(16);
  std::vector<std::uint64_t> sizes = std::vector<std::uint64_t>(16, 8);
  std::uint64_t requests = 0, in_time = 0, late = 0;

  void start(Context& context) override {
    std::iota(targets.begin(), targets.end(), 1U);
    ask(context);
  }
  void ask(Context& context) {
    context.scatter({.kind = 1,
                     .response_kind = 2,
                     .tag = ++requests,
                     .targets = targets,
                     .bytes = sizes,
                     .deadline = {},
                     .quorum = 8});
  }
  void receive(const Message&, Context&) override { ++late; }
  void on_gathered(const Responses& responses, Context& context) override {
    in_time += responses.count;
    if (requests < 100) ask(context);
  }
};

struct AlwaysResponds final : ActorGroup {
  void receive(const Message& message, Context& context) override { context.send(0, 2, message.body, 8); }
};

TEST(QuorumWithoutDeadline, LeavesTheOtherResponsesLateUnderBothClocks) {
  for (const bool is_wall : {false, true}) {
    AsksForHalf asking;
    AlwaysResponds responding;
    Program program;
    program.add(1, asking, Placement::coordinator_thread);
    program.add(16, responding, Placement::arena);
    const ConstantDelay delay{std::chrono::microseconds{10}};
    RuntimeOptions options;
    options.threads = 2;
    (void)(is_wall ? make_wall_runtime(options) : make_virtual_runtime(options, delay))->run(program);
    EXPECT_EQ(asking.in_time, 800U);
    EXPECT_EQ(asking.late, 800U);
  }
}

}  // namespace
}  // namespace stakemine::engine
