// SPDX-License-Identifier: Apache-2.0
/// Warns if verification, slashing or jail did not work in a run as their users expect.
#pragma once

#include "experiment/run/network_run.hpp"
#include "experiment/summary/warning_kinds.hpp"

namespace stakemine::experiment {

void add_offence_warnings(const Network& network, const NetworkRun& run, Warnings& warnings);

}  // namespace stakemine::experiment
