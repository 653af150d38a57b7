// SPDX-License-Identifier: Apache-2.0
/// Removes from a network what only simulated time can decide, so that its results are equal under both clocks.
#pragma once

#include "stakemine/experiment/config.hpp"

#include <string>
#include <vector>

namespace stakemine::stress {

/// Returns the network for the wall clock, which `run` would refuse with these sections: without faults, deadlines,
/// quorums, copies and verification, with synchronous rounds, a hub without overlap, and without votes and secure
/// aggregation.
[[nodiscard]] experiment::ExperimentConfig without_simulated_time(experiment::ExperimentConfig config);

/// Names what without_simulated_time() removes from this config, such as "the quorum (/protocol/quorum)".
[[nodiscard]] std::vector<std::string> left_out_of(experiment::ExperimentConfig config);

}  // namespace stakemine::stress
