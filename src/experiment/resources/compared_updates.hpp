// SPDX-License-Identifier: Apache-2.0
/// Finds rounds that are too large for a rule that compares all pairs of updates.
#pragma once

#include "experiment/run/network_run.hpp"

namespace stakemine::experiment {

/// \throws UserError if the rule is certain to refuse its rounds. Where updates may get lost, only the run can tell.
void check_compared_updates(const Network& network, const protocol::Workload& workload);

}  // namespace stakemine::experiment
