// SPDX-License-Identifier: Apache-2.0
/// Names the hardware that a run has assumed, and estimates the time that it decides (rule 2 of config/defaults.hpp).
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

#include <string>
#include <vector>

namespace stakemine::experiment {

struct Network;

struct AssumedPart {
  std::string text;  ///< such as "coordinator_speed 1 Gflop/s (the median miner's)"
  double time_s = 0;
};
/// Lists the speed of audits, the aggregators' link and the leader's link, if the config leaves them out.
[[nodiscard]] std::vector<AssumedPart> assumed_parts(const Network& network, const RunResult& result);

/// Lists the values that a study has fixed in this config, such as "notice_leave off".
[[nodiscard]] std::vector<std::string> fixed_values(const ExperimentConfig& config);

}  // namespace stakemine::experiment
