// SPDX-License-Identifier: Apache-2.0
// Models, rules and own work all run in actors or in blocks. There they may use oneTBB themselves.
#include "stakemine/engine/runtime.hpp"

#include "engine/scripted_group.hpp"
#include "engine/workers.hpp"

#include <atomic>
#include <thread>

#include <gtest/gtest.h>
#include <oneapi/tbb/parallel_for.h>

namespace stakemine::engine::isolation_test {
namespace {

constexpr unsigned kThreads = 8, kMiners = 8, kRuns = 40;

struct UsersCode {
  std::atomic<unsigned> calls{0}, nested{0};

  // The caller often has to wait for a part that another thread has taken.
  void call() {
    thread_local int depth = 0;
    if (++depth > 1) ++nested;
    oneapi::tbb::parallel_for(0, 8, [](int) {
      thread_local unsigned parts = 0;
      std::this_thread::sleep_for(std::chrono::microseconds{++parts % 8 == 0 ? 1000 : 1});
    });
    --depth;
    ++calls;
  }
};

TEST(Isolation, NoBlockBeginsInsideAnother) {
  UsersCode code;
  const BlockRunner runner = block_runner(kThreads);
  for (unsigned run = 0; run < kRuns; ++run) runner(kMiners, [&](std::size_t) { code.call(); });
  EXPECT_EQ(code.calls, kRuns * kMiners);
  EXPECT_EQ(code.nested, 0U);
}

TEST(Isolation, NoActorBeginsInsideAnotherUnderEitherClock) {
  for (const bool is_virtual : {true, false}) {
    UsersCode code;
    const auto call = [&](const Message&, Context&) { code.call(); };
    const ActorId first = is_virtual ? 0 : 1;  // Under the wall clock, the coordinator is outside the pool.
    const auto start = [&](Context& context) {
      for (ActorId actor = first; actor <= kMiners; ++actor) context.send(actor, 1, Body{}, 0);
    };
    ScriptedGroup miners{call}, coordinator{call, start};
    Program program;
    program.add(1, coordinator, Placement::coordinator_thread);
    program.add(kMiners, miners, Placement::arena);
    RuntimeOptions options;
    options.threads = kThreads;
    options.sequential_below = Duration{0};
    const ConstantDelay transport{Duration{10}};
    for (unsigned run = 0; run < kRuns; ++run)
      (void)(is_virtual ? make_virtual_runtime(options, transport) : make_wall_runtime(options))->run(program);
    EXPECT_EQ(code.calls, kRuns * (kMiners + 1 - first));
    EXPECT_EQ(code.nested, 0U) << (is_virtual ? "virtual" : "wall");
  }
}

}  // namespace
}  // namespace stakemine::engine::isolation_test
