// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"
#include "stakemine/statistics/statistics.hpp"

#include <vector>

namespace stakemine::experiment {

/// The unit of the speed-up: the median speed of the miners, each with all its cores, in flop/s.
[[nodiscard]] inline double median_miner_flops(const ExperimentConfig& config, const MinerTable& miners) {
  std::vector<double> speeds = miners.speed_flops;
  for (std::size_t miner = 0; miner < speeds.size(); ++miner)
    speeds[miner] *= static_cast<double>(config.miners[miners.group[miner]].cores);
  return statistics::median(speeds);
}

}  // namespace stakemine::experiment
