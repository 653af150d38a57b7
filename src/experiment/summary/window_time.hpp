// SPDX-License-Identifier: Apache-2.0
/// Estimates how much of a run's time follows from TCP's window.
#pragma once

#include "stakemine/experiment/result.hpp"

#include "experiment/run/network_run.hpp"

namespace stakemine::experiment {

/// Returns the time on the critical path that an unlimited window would save. It may build the links twice.
/// Requires a config with TCP, and a summary with waits and messages.
[[nodiscard]] double time_of_window_s(const Network& network, const Summary& summary);

}  // namespace stakemine::experiment
