// SPDX-License-Identifier: Apache-2.0
#include "experiment/summary/equal_miners.hpp"

#include "stakemine/experiment/config.hpp"
#include "stakemine/experiment/result.hpp"

#include <algorithm>
#include <string>

namespace stakemine::experiment {

bool may_stay_in_step(const ExperimentConfig& config) {
  if (config.runtime.clock == Clock::wall || config.miner_count() < 2) return false;
  if (!config.protocol.dispatch && !config.protocol.is_asynchronous()) return false;
  return std::ranges::all_of(config.miners, [](const MinerGroup& group) {
    return group.speed.is_constant() && group.slowdown.make()->keeps_speed();
  });
}

double shared_link_wait(const Summary& summary) {
  if (!summary.waits) return 0;
  const auto cause = std::ranges::find(summary.waits->causes, "shared_link", &WaitCause::name);
  return cause == summary.waits->causes.end() ? 0 : cause->share;
}

bool shares_a_link(const Summary& summary) {
  if (summary.lengths || summary.destroyed_work) return false;  // Unequal shards and faults break the step.
  return shared_link_wait(summary) >= kToleratedNoiseEffect;
}

std::vector<config::Override> speed_noise(const ExperimentConfig& config) {
  const config::Value noise = config::Value::make_object({{"type", "lognormal"}, {"sigma", 0.05}});
  std::vector<config::Override> changes;
  for (std::size_t group = 0; group < config.miners.size(); ++group)
    if (config.miners[group].slowdown.make()->keeps_speed())
      changes.push_back({{"miners", std::to_string(group), "slowdown"}, noise});
  return changes;
}

}  // namespace stakemine::experiment
