// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"
#include "stakemine/statistics/statistics.hpp"

#include "experiment/config/usable_cores.hpp"

#include <vector>

namespace stakemine::experiment {

/// [miners] the speed of each with all its usable cores, in flop/s.
[[nodiscard]] inline std::vector<double> flops_of_miners(const ExperimentConfig& config, const MinerTable& miners) {
  std::vector<double> speeds = miners.speed_flops;
  for (std::size_t miner = 0; miner < speeds.size(); ++miner)
    speeds[miner] *= static_cast<double>(usable_cores(config, config.miners[miners.group[miner]]));
  return speeds;
}

/// The unit of the speed-up.
[[nodiscard]] inline double median_miner_flops(const ExperimentConfig& config, const MinerTable& miners) {
  return statistics::median(flops_of_miners(config, miners));
}

}  // namespace stakemine::experiment
