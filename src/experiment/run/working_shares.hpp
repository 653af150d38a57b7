// SPDX-License-Identifier: Apache-2.0
/// Computes how much of a miner's time is left for work by its outages, the set-ups after them, and cuts of its link.
#pragma once

#include "stakemine/protocol/miner_setup.hpp"
#include "stakemine/protocol/population.hpp"

#include <vector>

namespace stakemine::experiment {

class FaultyNetwork;

struct WorkingShare {
  double share = 1;
  bool is_gone = false;  ///< It is down or cut off at the end, and never comes back.
};

/// Returns an entry for each miner, for the time until `end`, or none if there are no outages and cuts. A set-up at the
/// start of the run does not count. \param setup may be null.
[[nodiscard]] std::vector<WorkingShare> working_shares(FaultyNetwork& faults, const protocol::Population& population,
                                                       const protocol::MinerSetup* setup, VirtualTime end);

}  // namespace stakemine::experiment
