// SPDX-License-Identifier: Apache-2.0
/// Checks that a user's scheduling policy gives the same run after it was resumed from a checkpoint.
#pragma once

#include "stakemine/experiment/simulate.hpp"

#include <string>

namespace stakemine::stress {

/// Simulates the first rounds twice. In the second run, each call of `weigh` goes to a new policy that has only what
/// `serialize` lists. \return a sentence without its full stop if the runs differ; else empty.
[[nodiscard]] std::string find_loss_in_policy(experiment::ExperimentConfig config,
                                              const experiment::SimulateOptions& options);

}  // namespace stakemine::stress
