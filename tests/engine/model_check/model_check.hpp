// SPDX-License-Identifier: Apache-2.0
/// Runs a small multi-threaded program under random schedules until one of them fails.
///
/// The program is a class `struct Suite : rl::test_suite<Suite, thread_count>` with `void thread(unsigned index)` and,
/// optionally, `void before()` and `void after()`, which run on a single thread. Every schedule uses a new object. The
/// program must be deterministic except for Relacy's choices, and must not print or throw. RL_ASSERT checks conditions.
#pragma once

#include "engine/model_check/relacy_atomics.hpp"
#include "support/few_cases.hpp"

#include <cstdint>
#include <cstdlib>
#include <ostream>
#include <string>

namespace stakemine::model_check {

struct Verdict {
  rl::test_result_e result = rl::test_result_success;
  std::uint64_t schedules = 0;  ///< number of schedules tried; the last one failed, if any did
  std::string history;          ///< of the failed schedule: every step of every thread
};

inline void PrintTo(const Verdict& verdict, std::ostream* stream) {
  *stream << rl::test_result_str(verdict.result) << " after " << verdict.schedules << " schedules\n" << verdict.history;
}

inline std::uint64_t usual_schedules() {
  return test::few_or_all(20'000U, 100'000U);
}

/// For correct programs whose schedules take long. The long test sets a larger number.
inline std::uint64_t schedules_of_large_models() {
  const char* const given = std::getenv("STAKEMINE_SCHEDULES");
  return given == nullptr ? usual_schedules() / 5 : std::stoull(given);
}

/// Checks random schedules, which are the same in every run.
/// \param steps_at_most limit per schedule; more steps count as a livelock.
template <class Suite>
[[nodiscard]] Verdict check(std::uint64_t schedules = usual_schedules(), unsigned steps_at_most = 5'000) {
  rl::test_params params;
  // std::ostringstream cannot be used: its allocations during a schedule would count as the program's.
  rl::ostringstream output, progress;
  params.iteration_count = schedules;
  params.execution_depth_limit = steps_at_most;
  params.output_stream = &output;
  params.progress_stream = &progress;
  // rl::simulate would compile each program for two more schedulers, which no test uses.
  using Scheduler = rl::random_scheduler<Suite::params::thread_count>;
  rl::ostringstream failed_schedule, ignored;
  if (rl::run_test<Suite, Scheduler>(params, failed_schedule, false) != rl::test_result_success) {
    params.initial_state = failed_schedule.str();
    params.collect_history = true;
    rl::run_test<Suite, Scheduler>(params, ignored, true);
  }
  return {params.test_result, params.stop_iteration, std::string(output.str().c_str())};
}

}  // namespace stakemine::model_check
