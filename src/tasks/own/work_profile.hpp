// SPDX-License-Identifier: Apache-2.0
/// Measures the costs of a user's own work on the calling thread.
#pragma once

#include "stakemine/core/ids.hpp"

#include "tasks/own/started_work.hpp"

namespace stakemine::tasks {

struct WorkProfile {
  WorkCosts costs;
  std::vector<std::string> changes;  ///< what differs between the rounds, each as a clause
};

/// Makes up to five passes over the first round, each with another number of ranges, and one over each of the next two
/// rounds. \param rounds of the config. \param progress receives a line before each call of `compute`.
/// \throws WorkFault, Interrupted
[[nodiscard]] WorkProfile measure_work(const StartedWork& work, Round rounds,
                                       const std::function<void(const std::string&)>& progress);

}  // namespace stakemine::tasks
