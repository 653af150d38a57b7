// SPDX-License-Identifier: Apache-2.0
/// Finds runs that train their model in another way than their config suggests. Each result may be empty.
#pragma once

#include "experiment/run/network_run.hpp"

#include <string>

namespace stakemine::experiment {

/// Weights act only among the updates of one round. This warns if the measured ones are therefore far from those that
/// the weighting has given, or from the stakes if clients are drawn by stake.
[[nodiscard]] std::string shifted_weights(const Network& network, const NetworkRun& run,
                                          const protocol::Workload& workload);
/// Warns of an attack in a direction that the model ignores.
[[nodiscard]] std::string cancelled_attack(const Network& network);

}  // namespace stakemine::experiment
