// SPDX-License-Identifier: Apache-2.0
#include "tasks/group_models.hpp"

#include <algorithm>
#include <utility>

namespace stakemine::tasks {

GroupModels::GroupModels(Setup setup, std::span<const double> initial)
    : rounds_(setup.options, setup.seed, setup.miners),
      holders_(std::move(setup.holders)),
      models_(setup.miners, initial.size()),
      has_attackers_(setup.has_attackers) {
  for (std::size_t miner = 0; miner < setup.miners; ++miner) std::ranges::copy(initial, models_.row(miner).begin());
}

void GroupModels::average(std::span<double> mean) {
  network::average_in_groups(std::exchange(groups_, {}), models_.view());
  std::ranges::fill(mean, 0.0);
  for (const MinerIndex miner : holders_) {
    const auto model = models_.row(miner);
    for (std::size_t i = 0; i < mean.size(); ++i) mean[i] += model[i];
  }
  for (double& number : mean) number /= static_cast<double>(holders_.size());
}

}  // namespace stakemine::tasks
