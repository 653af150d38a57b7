// SPDX-License-Identifier: Apache-2.0
#include "engine/model_check/model_check.hpp"
#include "engine/model_check/model_pool.hpp"
#include "engine/model_check/order_check.hpp"
#include "engine/ready_list.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <optional>

#include <gtest/gtest.h>

namespace stakemine::model_check::ready_list_model_test {
namespace {

/// Allocated separately because of its alignment, which Relacy does not guarantee for a suite.
template <class Atomics>
using ListPtr = std::unique_ptr<engine::ReadyList<Atomics>>;

/// Two threads take processes and add them again. There is one cell more than there are processes.
template <class Atomics>
struct PassingAround : rl::test_suite<PassingAround<Atomics>, 2> {
  static constexpr std::uint32_t kProcesses = 3;
  static constexpr int kTurns = 3;

  void before() {
    for (std::uint32_t process = 0; process < kProcesses; ++process) (void)list->add(process);
  }

  void thread(unsigned) {
    for (int turn = 0; turn < kTurns; ++turn) {
      std::optional<std::uint32_t> process = list->take();
      for (; !process; process = list->take()) Atomics::pause();
      turns.at(*process) = turns.at(*process) + 1;  // no other thread has this process
      (void)list->add(*process);
    }
  }

  void after() {
    std::array<bool, kProcesses> found{};
    int sum = 0;
    while (const std::optional<std::uint32_t> process = list->take()) {
      found.at(*process) = true;
      sum += turns.at(*process);
    }
    RL_ASSERT(std::ranges::count(found, true) == kProcesses && sum == 2 * kTurns);
  }

  ListPtr<Atomics> list = std::make_unique<engine::ReadyList<Atomics>>(kProcesses, 2);
  std::array<typename Atomics::template Plain<int>, kProcesses> turns{};
};

/// Thread 0 adds processes while the only allowed runner leaves.
template <class Atomics>
struct Leaving : rl::test_suite<Leaving<Atomics>, 2> {
  static constexpr std::uint32_t kProcesses = 2;

  void thread(unsigned index) {
    if (index == 0) {
      for (std::uint32_t process = 0; process < kProcesses; ++process) {
        while (taken < process) Atomics::pause();  // until the runner is about to leave
        if (list->add(process)) pool.enqueue(0);
      }
    } else {
      while (pool.take()) run_until_idle();
    }
  }

  void run_until_idle() {
    while (true) {
      if (list->take()) {
        if (++taken == kProcesses) pool.close();
      } else if (list->leave()) {
        return;
      } else {
        Atomics::pause();
      }
    }
  }

  ListPtr<Atomics> list = std::make_unique<engine::ReadyList<Atomics>>(kProcesses, 1);
  ModelPool pool;
  std::uint32_t taken = 0;  // not visible to the checker, so it does not synchronise the threads
};

TEST(ReadyListModel, GivesEachProcessToOneThreadAtATime) {
  const Verdict verdict = check<PassingAround<RelacyAtomics<>>>();
  EXPECT_EQ(verdict.result, rl::test_result_success) << testing::PrintToString(verdict);
  EXPECT_EQ(verdict.schedules, usual_schedules());
}

TEST(ReadyListModel, NoRunnerLeavesAProcessBehind) {
  const Verdict verdict = check<Leaving<RelacyAtomics<>>>();
  EXPECT_EQ(verdict.result, rl::test_result_success) << testing::PrintToString(verdict);
  EXPECT_EQ(verdict.schedules, usual_schedules());
}

TEST(ReadyListModel, FindsAMissingAcquireAndAMissingRelease) {
  for (const Verdict& verdict : {check<PassingAround<RelacyAtomics<Plant::missing_acquire>>>(),
                                 check<PassingAround<RelacyAtomics<Plant::missing_release>>>()})
    EXPECT_EQ(verdict.result, rl::test_result_data_race) << testing::PrintToString(verdict);
}

// Two necessary orders are not detected: runners_ must be sequentially consistent where it is decremented and where it
// is read (c and b in add()). The standard requires this (store buffering), so these orders stay and are expected here.
TEST(ReadyListModel, NeedsEveryMemoryOrderExceptTwoThatTheCheckerCannotDetect) {
  using Weakened = RelacyAtomics<Plant::one_order>;
  const auto orders = check_orders<Leaving<Weakened>, PassingAround<Weakened>>("src/engine/ready_list.hpp");
  EXPECT_TRUE(orders.unreached.empty()) << testing::PrintToString(orders);
  EXPECT_EQ(orders.unnecessary.size(), 2U) << testing::PrintToString(orders);
  for (const Weakening& weakening : orders.unnecessary)
    EXPECT_EQ(weakening.order, std::memory_order_seq_cst) << testing::PrintToString(orders);
}

}  // namespace
}  // namespace stakemine::model_check::ready_list_model_test
