// SPDX-License-Identifier: Apache-2.0
/// Computes how much of a miner's time is left for work by its outages, the set-ups after them, and cuts of its link.
#pragma once

#include "stakemine/core/ids.hpp"
#include "stakemine/core/time.hpp"
#include "stakemine/protocol/miner_setup.hpp"
#include "stakemine/protocol/population.hpp"

#include <functional>
#include <vector>

namespace stakemine::experiment {

class FaultyNetwork;

struct WorkingShare {
  double share = 1;
  bool is_away = false;  ///< It is down or cut off at the end.
  bool is_gone = false;  ///< It is away, and never comes back.

  /// \param back is the end of an outage or a cut that contains `end`, or `end` if there is none.
  void note_absence(VirtualTime end, VirtualTime back) {
    if (back > end) is_away = true;
    if (back == kNever) is_gone = true;
  }
};

/// Returns an entry for each miner, for the time until `end`, or none if there are no outages and cuts. A set-up at the
/// start of the run does not count. \param setup may be null.
/// \param held_work_s returns for how long a miner can work on the requests that it holds when a cut begins.
[[nodiscard]] std::vector<WorkingShare> working_shares(FaultyNetwork& faults, const protocol::Population& population,
                                                       const protocol::MinerSetup* setup, VirtualTime end,
                                                       const std::function<double(MinerIndex)>& held_work_s);

}  // namespace stakemine::experiment
