// SPDX-License-Identifier: Apache-2.0
/// Makes one of the runs of a stress test.
#pragma once

#include "experiment/run/simulate_as_is.hpp"

namespace stakemine::stress {

/// \throws MemberError for each mistake of a user's member. The run that it cuts short says nothing about the engine,
/// so no checker may see its result.
[[nodiscard]] inline experiment::RunResult simulate_trial(const experiment::ExperimentConfig& config,
                                                          experiment::SimulateOptions options) {
  options.throws_member_errors = true;
  return experiment::simulate_as_is(config, options);
}

}  // namespace stakemine::stress
