// SPDX-License-Identifier: Apache-2.0
/// Runs a program on one real thread that simulates several threads. At every access to shared data, a seeded schedule
/// chooses which simulated thread continues, so a seed always gives the same interleaving.
///
/// The simulated threads are those of the wall-clock runtime: workers that take logical processes from the ready list,
/// and a timer thread. Mailbox, claim and ready list are the runtime's own code, compiled with atomics that call the
/// scheduler. Reordering by the memory model is not explored; tests/engine/model_check does that.
#pragma once

#include "stakemine/engine/program.hpp"
#include "stakemine/engine/runtime.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace stakemine::engine {

struct ExploreOptions {
  std::uint64_t seed = 0;
  unsigned threads = 3;       ///< simulated workers, ≥ 1, in addition to the timer thread
  std::uint32_t lp_size = 1;  ///< actors per logical process
  /// 0: random walk, in which every thread is equally likely at every step. d ≥ 1: probabilistic concurrency testing
  /// (Burckhardt, Kothari, Musuvathi and Nagarakatte 2010, "A randomized scheduler with probabilistic guarantees of
  /// finding bugs"): the thread with the highest random priority runs; at d − 1 random steps the running thread gets
  /// the lowest priority. A bug that needs d ordering constraints among n threads in k steps is found with probability
  /// ≥ 1 / (n k^(d − 1)).
  std::uint64_t depth = 0;
  std::uint64_t expected_steps = 1000;      ///< k: the d − 1 steps are drawn from the first k
  std::uint64_t steps_at_most = 1'000'000;  ///< limit for one run; a run that exceeds it is reported as interrupted
  bool keeps_steps = false;                 ///< whether the report has a trace of all steps
};

struct Explored {
  RunReport run;  ///< ending: interrupted if the run exceeded steps_at_most
  std::uint64_t steps = 0;
  std::uint64_t hash = 0;          ///< hash of the schedule, that is, of which thread took each step
  std::vector<std::string> trace;  ///< one line per step: thread, source line, and the message delivered
};

/// Runs the program once. Rethrows what an actor throws. Not for programs that wait for real time to pass.
[[nodiscard]] Explored explore(const Program& program, const ExploreOptions& options);

}  // namespace stakemine::engine
