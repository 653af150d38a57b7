// SPDX-License-Identifier: Apache-2.0
/// Checks that a user's members give the same run again, and after it was resumed from checkpoints.
#pragma once

#include "stakemine/experiment/simulate.hpp"
#include "stakemine/stress/verdicts.hpp"

#include <optional>
#include <string>

namespace stakemine::stress {

struct MemberFault {
  Invariant invariant;
  std::string sentence;  ///< without its full stop
};

/// Simulates the first rounds twice, if the config has such members. The second run is stopped and resumed many times.
[[nodiscard]] std::optional<MemberFault> find_fault_of_members(experiment::ExperimentConfig config,
                                                               const experiment::SimulateOptions& options);

}  // namespace stakemine::stress
