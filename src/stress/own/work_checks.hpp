// SPDX-License-Identifier: Apache-2.0
/// Looks for mistakes in a user's own work, before its network is stressed.
///
/// Each range of shards is computed twice while no other call runs. In C++, it is then computed many times concurrently
/// with other ranges. The check also starts fresh processes in which the very first calls overlap, to find races in
/// lazily initialised caches. The checks run in child processes. A timer keeps interrupting these processes, so that
/// calls overlap even on one core.
///
/// A workload that depends on threads of the user's program is checked in the main process. Its crash then ends the
/// process, even if that program has started the test through StressJob.
#pragma once

#include "stakemine/stress/stress.hpp"

#include <string>
#include <vector>

namespace stakemine::stress {

struct WorkCheck {
  std::vector<Outcome> outcomes{};
  std::vector<std::string> unchecked{};
  std::string rounding{};  ///< as in StressCell
  double elapsed_s = 0;
  bool is_interrupted = false, is_out_of_time = false;

  [[nodiscard]] bool has_mistake() const;
};

/// Checks the code of a task "own". Call it before this process computes anything: it tests the very first calls in
/// copies of the process, and so leaves it as it was, unless the code cannot run there.
[[nodiscard]] WorkCheck check_work(const NetworkStress& network, const StressOptions& options);

/// The result of a test whose network was not checked.
[[nodiscard]] StressCell unchecked_cell(const NetworkStress& network);
/// Adds a violation of an invariant of the user's work. \param mistake a sentence without its full stop.
void blame_work(StressCell& cell, Invariant invariant, const std::string& mistake);

/// run_network() for the same task, in the time that the check has left; the cell gets the check's outcomes. It is left
/// out after a mistake. Results that differ only by rounding count as equal.
[[nodiscard]] StressCell run_network_of_work(NetworkStress network, const WorkCheck& check,
                                             const StressOptions& options);

}  // namespace stakemine::stress
