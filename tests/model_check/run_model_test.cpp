// SPDX-License-Identifier: Apache-2.0
// The end of a wall-clock run, its published counters, and a check that no relaxed atomic of the engine is overlooked.
#include "engine/published_totals.hpp"
#include "engine/run_activity.hpp"
#include "model_check/model_check.hpp"
#include "model_check/order_check.hpp"

#include <array>
#include <filesystem>
#include <fstream>
#include <set>
#include <string>

#include <gtest/gtest.h>

namespace stakemine::model_check::run_model_test {
namespace {

/// Thread 0 publishes totals whose counters are all equal. Thread 1 must never read a mixture.
template <class Atomics>
struct Publishing : rl::test_suite<Publishing<Atomics>, 2> {
  void thread(unsigned index) {
    if (index == 1) {
      const engine::Totals totals = published.read();
      RL_ASSERT(totals.sent == totals.delivered && totals.sent == totals.bytes);
      return;
    }
    for (std::uint64_t count = 1; count <= 2; ++count) {
      engine::Totals totals;
      totals.sent = totals.delivered = totals.bytes = count;
      published.publish(totals);
    }
  }

  engine::PublishedTotals<Atomics> published;
};

/// Thread 0 holds an activity, and starts a second one for thread 1. Thread 2 waits for the end of the run, which must
/// come after the work of both.
template <class Atomics>
struct Finishing : rl::test_suite<Finishing<Atomics>, 3> {
  void before() { activity.begin(); }
  void thread(unsigned index) {
    if (index == 2) return await_end();
    if (index == 0) {
      activity.begin();
      is_started.store(true, std::memory_order_release);
    }
    while (!is_started.load(std::memory_order_acquire)) Atomics::pause();
    work.at(index) = 1;
    activity.done();
  }
  void await_end() {
    for (std::uint32_t ticket = activity.bell().ticket(); !activity.ended(); ticket = activity.bell().ticket())
      activity.bell().wait(ticket);
    RL_ASSERT(work[0] + work[1] == 2 && activity.ending() == engine::Ending::quiescent);
  }

  engine::RunActivity<Atomics> activity;
  typename Atomics::template Atomic<bool> is_started{false};
  std::array<typename Atomics::template Plain<int>, 2> work{};
};

TEST(PublishedTotalsModel, IsNeverReadInPartsAndNeedsEveryMemoryOrder) {
  const Verdict verdict = check<Publishing<RelacyAtomics<>>>();
  EXPECT_EQ(verdict.result, rl::test_result_success) << testing::PrintToString(verdict);
  EXPECT_EQ(check_orders<Publishing<RelacyAtomics<Plant::one_order>>>("src/engine/published_totals.hpp"), OrderCheck{});
}

TEST(RunActivityModel, EndsAfterAllWorkAndNeedsEveryMemoryOrder) {
  const Verdict verdict = check<Finishing<RelacyAtomics<>>>();
  EXPECT_EQ(verdict.result, rl::test_result_success) << testing::PrintToString(verdict);
  EXPECT_EQ(check_orders<Finishing<RelacyAtomics<Plant::one_order>>>("src/engine/run_activity.hpp"), OrderCheck{});
}

// A new file with relaxed atomics needs a model, or a reason here.
TEST(RelaxedAtomics, HaveAModelOrOrderNothing) {
  const std::set<std::string> known{
      // These run under the model checker.
      "claim.hpp",        "doorbell.hpp",         "flow_control.hpp", "mailbox.hpp",
      "node_stack.hpp",   "published_totals.hpp", "ready_list.hpp",   "run_activity.hpp",
      "chaos_points.hpp",                  // numbers the threads
      "crew.cpp",                          // samples of time, and a counter that a release then publishes
      "exchange.cpp",     "exchange.hpp",  // a minimum that is read only after the crew has joined
      "wall_runtime.cpp",                  // an estimate of time, on which no result depends
      "workers.cpp"};                      // numbers of jobs, whose results pass through a mutex
  std::set<std::string> found;
  for (const auto& file : std::filesystem::directory_iterator(STAKEMINE_SOURCE_DIR "/src/engine")) {
    std::ifstream text(file.path());
    for (std::string line; std::getline(text, line);)
      if (line.find("memory_order_relaxed") != std::string::npos) found.insert(file.path().filename().string());
  }
  EXPECT_EQ(found, known);
}

}  // namespace
}  // namespace stakemine::model_check::run_model_test
