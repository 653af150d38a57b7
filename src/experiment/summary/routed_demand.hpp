// SPDX-License-Identifier: Apache-2.0
/// Computes what a service that routes by weight asks of each miner, in view of the outages.
///
/// A miner keeps getting requests during an outage that the coordinator does not notice, such as a short pause, and has
/// less time for them. During one that it notices, the others get them.
#pragma once

#include "stakemine/protocol/population.hpp"

#include "experiment/run/working_shares.hpp"
#include "protocol/books/service_tally.hpp"

#include <span>
#include <vector>

namespace stakemine::experiment {

/// Returns for each miner how many requests would be the same load for it without outages.
/// \param working [miners]
[[nodiscard]] std::vector<double> routed_demand(const protocol::Population& population,
                                                const protocol::ServiceTally& service,
                                                std::span<const WorkingShare> working);

}  // namespace stakemine::experiment
