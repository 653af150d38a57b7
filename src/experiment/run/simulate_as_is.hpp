// SPDX-License-Identifier: Apache-2.0
/// The entrance for studies and tests of our own, whose configs derive from a checked one.
#pragma once

#include "stakemine/experiment/simulate.hpp"

namespace stakemine::experiment {

/// simulate() without completing and checking. These callers may go beyond what a user may write, for example with
/// fewer rounds than an epoch has.
[[nodiscard]] RunResult simulate_as_is(const ExperimentConfig& config, const SimulateOptions& options = {});

}  // namespace stakemine::experiment
