// SPDX-License-Identifier: Apache-2.0
/// Warns if the weights of a run make an aggregation rule act unlike its published form, which counts updates.
#pragma once

#include "experiment/run/network_run.hpp"
#include "experiment/summary/warning_kinds.hpp"

namespace stakemine::experiment {

void add_aggregation_warnings(const Network& network, const NetworkRun& run, const protocol::Workload& workload,
                              Warnings& warnings);

}  // namespace stakemine::experiment
