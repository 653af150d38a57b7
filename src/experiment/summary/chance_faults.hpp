// SPDX-License-Identifier: Apache-2.0
/// Lists the faults of a config that strike by chance, and tells which of them have struck a run.
#pragma once

#include "network/fault_strikes.hpp"

#include <string>
#include <vector>

namespace stakemine::protocol {
struct Population;
}

namespace stakemine::experiment {

struct ExperimentConfig;

struct ChanceFault {
  std::string pointer;  ///< in the config, such as "/faults/churn/0"
  bool has_struck = false;
};

/// An empty record for SimulateOptions::strikes.
[[nodiscard]] network::FaultStrikes no_strikes(const ExperimentConfig& config);
/// Lets the groups with stragglers report their slow rounds. \param strikes must outlive the population.
void watch_stragglers(const ExperimentConfig& config, protocol::Population& population, network::FaultStrikes& strikes);
/// The order of the list depends only on the config.
[[nodiscard]] std::vector<ChanceFault> chance_faults_of(const ExperimentConfig& config,
                                                        const network::FaultStrikes& strikes);
[[nodiscard]] bool has_chance_faults(const ExperimentConfig& config);

}  // namespace stakemine::experiment
