// SPDX-License-Identifier: Apache-2.0
/// Measures the costs of a user's own work on the calling thread.
///
/// The total cost of the work can depend on how the shards are divided. For example, if the result is a map of word
/// counts, many small maps cost more than one large map. `profile` therefore tries several divisions of the shards into
/// ranges. It measures each division repeatedly, and takes the medians. For any other division, the simulation
/// interpolates between these measurements.
#pragma once

#include "stakemine/core/ids.hpp"

#include "tasks/own/started_work.hpp"

namespace stakemine::tasks {

struct WorkProfile {
  WorkCosts costs;
  std::vector<std::string> changes;  ///< what differs between the rounds, each as a clause
  std::optional<double> cores;       ///< that calls have used at once; absent unless that is clearly more than one
};

/// Divides the shards in up to five ways, and passes over each division three times, or six if that is quick. The
/// passes are spread over the first three rounds. \param rounds of the config. \param most_held_bytes of results that
/// wait for their merge. \param progress receives a line before each call of `compute`. \throws WorkFault, Interrupted
[[nodiscard]] WorkProfile measure_work(const StartedWork& work, Round rounds, std::uint64_t most_held_bytes,
                                       const std::function<void(const std::string&)>& progress);

}  // namespace stakemine::tasks
