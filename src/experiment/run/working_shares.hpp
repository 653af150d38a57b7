// SPDX-License-Identifier: Apache-2.0
/// Computes how much of a miner's time its outages, and the set-ups after them, leave for work.
#pragma once

#include "stakemine/network/availability.hpp"
#include "stakemine/protocol/miner_setup.hpp"
#include "stakemine/protocol/population.hpp"

#include <vector>

namespace stakemine::experiment {

struct WorkingShare {
  double share = 1;
  bool is_gone = false;  ///< It is down at the end, and never comes back.
};

/// Returns an entry for each miner, for the time until `end`. A set-up at the start of the run does not count.
/// \param setup may be null.
[[nodiscard]] std::vector<WorkingShare> working_shares(network::Availability outages,
                                                       const protocol::Population& population,
                                                       const protocol::MinerSetup* setup, VirtualTime end);

}  // namespace stakemine::experiment
