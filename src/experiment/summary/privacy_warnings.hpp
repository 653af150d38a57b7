// SPDX-License-Identifier: Apache-2.0
/// Says why a private run protects or learns less than its config suggests.
#pragma once

#include "experiment/run/network_run.hpp"
#include "experiment/summary/warning_kinds.hpp"

namespace stakemine::experiment {

/// Collective, unless the run was interrupted.
void add_privacy_warnings(const Network& network, const NetworkRun& run, const protocol::Workload& workload,
                          Warnings& warnings);

}  // namespace stakemine::experiment
