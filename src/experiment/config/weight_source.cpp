// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/weight_source.hpp"

#include "stakemine/learning/client_sampling.hpp"

namespace stakemine::experiment {

bool draws_clients_by_stake(const ExperimentConfig& config) {
  const auto clients = config.task.make()->clients();
  if (!clients || clients->among(config.miner_count()) >= config.miner_count()) return false;
  if (const auto* const poisson = dynamic_cast<const learning::PoissonSampling*>(clients->by.get()))
    return poisson->rate_by() == learning::RateBy::stake;
  return dynamic_cast<const learning::StakeSampling*>(clients->by.get()) != nullptr;
}

aggregation::WeightSource weight_source_of(const ExperimentConfig& config) {
  using aggregation::WeightSource;
  if (config.aggregation.weighting) return *config.aggregation.weighting;
  if (!config.task.make()->miners_hold_data()) return WeightSource::samples;
  return draws_clients_by_stake(config) ? WeightSource::equal : WeightSource::stake;
}

}  // namespace stakemine::experiment
