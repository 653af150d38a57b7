// SPDX-License-Identifier: Apache-2.0
/// Tells a run whose rounds did not work as its config suggests.
#pragma once

#include "experiment/run/network_run.hpp"
#include "experiment/summary/warning_kinds.hpp"

namespace stakemine::experiment {

/// Some of the added warnings may be empty.
void add_round_warnings(const Network& network, const NetworkRun& run, Warnings& warnings);

}  // namespace stakemine::experiment
