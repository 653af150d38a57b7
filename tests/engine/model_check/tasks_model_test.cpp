// SPDX-License-Identifier: Apache-2.0
// The parallel parts of virtual time: the tasks of a window, and the jobs of a study.
#include "engine/earliest_time.hpp"
#include "engine/fork_join.hpp"
#include "engine/job_numbers.hpp"
#include "engine/model_check/model_check.hpp"
#include "engine/model_check/relaxed_lines.hpp"

#include <array>
#include <cstdint>
#include <optional>

#include <gtest/gtest.h>

namespace stakemine::model_check::tasks_model_test {
namespace {

/// Thread 0 runs two windows, as WindowLoop and Crew do. In each of them, the other threads report the times of their
/// mail. The times of the second window are later, so a reset that comes too late or is lost would show.
template <class Atomics>
struct Windows : rl::test_suite<Windows<Atomics>, 3> {
  static constexpr unsigned kWindows = 2, kTasks = 2, kDoneAlone = 5;

  static VirtualTime time_of(unsigned window, unsigned task) { return VirtualTime{Duration{10 * window + task}}; }

  void thread(unsigned index) {
    for (unsigned window = 1; window <= kWindows; ++window) {
      if (index == 0)
        coordinate(window);
      else
        run_task(window, index);
    }
  }

  void coordinate(unsigned window) {
    earliest.reset();
    parallel_part.fork(kDoneAlone);
    started.store(window, std::memory_order_release);
    while (finished.load(std::memory_order_acquire) != window * kTasks) Atomics::pause();
    RL_ASSERT(parallel_part.join() == kDoneAlone + kTasks);
    RL_ASSERT(earliest.value() == time_of(window, 1));
  }

  void run_task(unsigned window, unsigned task) {
    while (started.load(std::memory_order_acquire) != window) Atomics::pause();
    parallel_part.begin_task();
    earliest.report(time_of(window, task + kTasks));
    earliest.report(time_of(window, task));
    parallel_part.end_task();
    finished.fetch_add(1, std::memory_order_release);
  }

  engine::EarliestTime<Atomics> earliest;
  engine::ForkJoin<Atomics> parallel_part;
  // These two stand for oneTBB, which starts the tasks and waits for them.
  typename Atomics::template Atomic<unsigned> started{0}, finished{0};
};

/// A planted fault: the counter is read and written in two steps.
class NumbersInTwoSteps {
 public:
  explicit NumbersInTwoSteps(std::uint64_t count) : count_(count) {}
  std::optional<std::uint64_t> take() {
    const std::uint64_t number = next_.load();
    next_.store(number + 1);
    return number < count_ ? std::optional{number} : std::nullopt;
  }
  void close() { next_.store(count_); }

 private:
  std::uint64_t count_;
  RelacyAtomics<>::Atomic<std::uint64_t> next_{0};
};

constexpr std::uint64_t kJobs = 5;

/// Three threads run jobs, as run_jobs() does. The jobs from `first_failure` on fail.
template <class Numbers, std::uint64_t first_failure>
struct Working : rl::test_suite<Working<Numbers, first_failure>, 3> {
  void thread(unsigned) {
    bool has_failed = false;
    while (const std::optional<std::uint64_t> number = numbers.take()) {
      RL_ASSERT(!has_failed && *number < kJobs);
      ++runs.at(*number);
      has_failed = *number >= first_failure;
      if (has_failed) numbers.close();
    }
  }

  void after() {
    for (std::uint64_t job = 0; job < kJobs; ++job) RL_ASSERT(job <= first_failure ? runs[job] == 1 : runs[job] <= 1);
  }

  Numbers numbers{kJobs};
  std::array<unsigned, kJobs> runs{};  // not visible to the checker, so it does not synchronise the threads
};

using CheckedNumbers = engine::JobNumbers<RelacyAtomics<>>;

TEST(WindowsModel, FindsTheEarliestMailOfEachWindow) {
  const Verdict verdict = check<Windows<RelacyAtomics<>>>();
  EXPECT_EQ(verdict.result, rl::test_result_success) << testing::PrintToString(verdict);
  EXPECT_EQ(unreached_relaxed_lines<Windows<RelacyAtomics<>>>("earliest_time.hpp"), Lines{});
  EXPECT_EQ(unreached_relaxed_lines<Windows<RelacyAtomics<>>>("fork_join.hpp"), Lines{});
}

TEST(WindowsModel, ReadsAnOldValueIfWindowsDoNotSynchroniseTheThreads) {
  const Verdict verdict = check<Windows<RelacyAtomics<Plant::missing_acquire>>>();
  EXPECT_EQ(verdict.result, rl::test_result_user_assert_failed) << testing::PrintToString(verdict);
}

TEST(JobNumbersModel, RunsEachJobUpToTheFirstFailureOnce) {
  for (const Verdict& verdict : {check<Working<CheckedNumbers, kJobs>>(), check<Working<CheckedNumbers, 1>>()})
    EXPECT_EQ(verdict.result, rl::test_result_success) << testing::PrintToString(verdict);
  EXPECT_EQ((unreached_relaxed_lines<Working<CheckedNumbers, 1>>("job_numbers.hpp")), Lines{});
}

TEST(JobNumbersModel, FindsAJobThatRunsTwice) {
  const Verdict verdict = check<Working<NumbersInTwoSteps, kJobs>>();
  EXPECT_EQ(verdict.result, rl::test_result_user_assert_failed) << testing::PrintToString(verdict);
}

TEST(RelaxedAtomics, ALineThatTheModelDoesNotReachIsFound) {
  // No job fails here, so close() is never called.
  EXPECT_EQ((unreached_relaxed_lines<Working<CheckedNumbers, kJobs>>("job_numbers.hpp").size()), 1U);
}

}  // namespace
}  // namespace stakemine::model_check::tasks_model_test
