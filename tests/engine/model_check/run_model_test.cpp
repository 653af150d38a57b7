// SPDX-License-Identifier: Apache-2.0
// The end of a wall-clock run, its published counters, and a check that no relaxed atomic of the engine is overlooked.
#include "engine/model_check/model_check.hpp"
#include "engine/model_check/order_check.hpp"
#include "engine/model_check/relaxed_lines.hpp"
#include "engine/published_totals.hpp"
#include "engine/run_activity.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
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
  EXPECT_EQ(unreached_relaxed_lines<Publishing<RelacyAtomics<>>>("published_totals.hpp"), Lines{});
}

TEST(RunActivityModel, EndsAfterAllWorkAndNeedsEveryMemoryOrder) {
  const Verdict verdict = check<Finishing<RelacyAtomics<>>>();
  EXPECT_EQ(verdict.result, rl::test_result_success) << testing::PrintToString(verdict);
  EXPECT_EQ(check_orders<Finishing<RelacyAtomics<Plant::one_order>>>("src/engine/run_activity.hpp"), OrderCheck{});
  EXPECT_EQ(unreached_relaxed_lines<Finishing<RelacyAtomics<>>>("run_activity.hpp"), Lines{});
}

/// Returns the name of the atomic that a line of source accesses, or the whole line if it finds no access.
std::string atomic_in(const std::string& line) {
  const std::size_t end = std::min({line.find(".load("), line.find(".store("), line.find(".fetch_add(")});
  if (end == std::string::npos) return line;
  const std::size_t begin = line.find_last_of(" (", end) + 1;
  return line.substr(begin, end - begin);
}

// A new relaxed atomic needs a model, unless it only counts or measures.
TEST(RelaxedAtomics, HaveAModelOrOnlyCount) {
  // For each of these files, a test with unreached_relaxed_lines() shows that a model executes every relaxed access.
  const std::set<std::string> modelled{
      "claim.hpp",      "doorbell.hpp",         "earliest_time.hpp", "flow_control.hpp",
      "fork_join.hpp",  "job_numbers.hpp",      "mailbox.hpp",       "node_stack.hpp",
      "ready_list.hpp", "published_totals.hpp", "run_activity.hpp"};
  // The first numbers the threads of a stress test. The others measure time, which only decides on which thread a task
  // runs: any value gives the same result.
  const std::set<std::string> counters{"chaos_points.hpp: threads", "crew.cpp: sampled_ns_", "crew.cpp: samples_",
                                       "wall_runtime.cpp: ns_per_run_"};
  const std::filesystem::path folder = STAKEMINE_SOURCE_DIR "/src/engine";
  std::set<std::string> others;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    const std::string file = entry.path().lexically_relative(folder).string();
    if (entry.is_directory() || modelled.contains(file)) continue;
    for (const auto& [number, line] : relaxed_lines(file)) others.insert(file + ": " + atomic_in(line));
  }
  EXPECT_EQ(others, counters);
}

}  // namespace
}  // namespace stakemine::model_check::run_model_test
