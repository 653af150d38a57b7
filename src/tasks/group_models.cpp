// SPDX-License-Identifier: Apache-2.0
#include "tasks/group_models.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::tasks {

GroupModels::GroupModels(Setup setup, std::span<const double> initial)
    : rounds_(setup.options, setup.seed, setup.miners),
      holders_(std::move(setup.holders)),
      models_(setup.miners, initial.size()),
      attackers_(std::move(setup.attackers)) {
  for (std::size_t miner = 0; miner < setup.miners; ++miner) std::ranges::copy(initial, models_.row(miner).begin());
}

// An attacker's model stays as it is until its behaviour has replaced the change.
void GroupModels::train(const Turn& turn, const Train& train_model) {
  const std::span<double> before = of(turn.miner);
  learning::OwnModel model{.parameters = before};
  if (attackers_.empty() && !has_rule_) return train_model(&model);
  std::vector<double> after(before.begin(), before.end());
  model.parameters = after;
  train_model(&model);
  std::ranges::transform(after, before, turn.update.begin(), std::minus{});
  if (has_rule_) return;
  if (!std::ranges::binary_search(attackers_, turn.miner)) std::ranges::copy(after, before.begin());
}

// Like the coordinator, a group rejects an update that is not finite.
void GroupModels::forge(MinerIndex miner, std::span<const double> update) {
  if (has_rule_) return;
  if (!std::ranges::all_of(update, [](double number) { return std::isfinite(number); })) return;
  std::ranges::transform(of(miner), update, of(miner).begin(), std::plus{});
}

void GroupModels::change_shared(const Division& division, std::span<double> shared, const std::function<void()>&) {
  division.share([&](std::size_t miner, Archive& archive) { archive.numbers(models_.row(miner)); });
  average(shared);
}

void GroupModels::average(std::span<double> mean) {
  if (!has_rule_) network::average_in_groups(groups_, models_.view());
  groups_.clear();
  for (const auto& [miner, step] : std::exchange(steps_, {}))
    std::ranges::transform(of(miner), step, of(miner).begin(), std::plus{});
  std::ranges::fill(mean, 0.0);
  for (const MinerIndex miner : holders_) {
    const auto model = models_.row(miner);
    for (std::size_t i = 0; i < mean.size(); ++i) mean[i] += model[i];
  }
  for (double& number : mean) number /= static_cast<double>(holders_.size());
}

}  // namespace stakemine::tasks
