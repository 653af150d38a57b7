// SPDX-License-Identifier: Apache-2.0
/// Names the rules for leaders and ratings that have decided a run's result, and the keys that offer other rules.
#pragma once

#include "experiment/run/network_run.hpp"
#include "experiment/summary/warning_kinds.hpp"

namespace stakemine::experiment {

/// Some of the added strings may be empty.
void add_validator_warnings(const Network& network, const NetworkRun& run, Warnings& warnings);

}  // namespace stakemine::experiment
