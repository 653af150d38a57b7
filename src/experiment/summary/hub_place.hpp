// SPDX-License-Identifier: Apache-2.0
/// Describes the default that puts the coordinator into the first region, or at the first node of a graph.
#pragma once

#include "stakemine/experiment/result.hpp"

#include "experiment/run/network_run.hpp"

#include <optional>
#include <string>

namespace stakemine::experiment {

struct DefaultHubPlace {
  std::string text;          ///< such as `coordinator in the first region, "r1"`
  double latency_s = 0;      ///< by which the farthest miner's place is further away than the coordinator's own
  double shared_link_s = 0;  ///< the time that the run has waited for a link into or out of this place
};

/// Absent if the user has chosen the place, or if there is no choice to make.
[[nodiscard]] std::optional<DefaultHubPlace> default_hub_place(const Network& network, const RunResult& result);

}  // namespace stakemine::experiment
