// SPDX-License-Identifier: Apache-2.0
#include "experiment/config/emission_limit.hpp"

#include "stakemine/experiment/config.hpp"
#include "stakemine/incentive/payroll.hpp"

#include <algorithm>

#include <fmt/core.h>

namespace stakemine::experiment {

std::string excess_of_emissions(const ExperimentConfig& config, std::uint64_t rounds) {
  // A run of more epochs is meant to be stopped by its user.
  constexpr std::uint64_t kMaxEpochs = 10'000'000'000, kExactEpochs = 100'000;
  const incentive::IncentivesConfig& incentives = config.incentives;
  const auto ratings = config.consensus ? config.consensus.make()->ratings() : std::nullopt;
  const std::uint64_t length = ratings ? ratings->rounds_per_epoch : incentives.rounds_per_epoch.value_or(1);
  const std::uint64_t epochs = std::min(kMaxEpochs, rounds / length);
  if (incentive::Money{incentives.emission_per_epoch} * epochs <= UINT64_MAX) return {};
  const incentive::PayrollSetup payroll{.emission_per_epoch = incentives.emission_per_epoch,
                                        .emission_schedule = incentives.emission_schedule.make()};
  incentive::Money sum = 0;
  // Later epochs are added in blocks, each at the lower emission of its two ends.
  for (std::uint64_t first = 1; first <= epochs;) {
    const std::uint64_t last = std::min(epochs, first + first / kExactEpochs);
    sum += incentive::Money{std::min(payroll.emission(first), payroll.emission(last))} * (last - first + 1);
    if (sum > UINT64_MAX)
      return fmt::format("adds up to more than 2^64 - 1 units by round {}; lower it, or run fewer rounds",
                         last * length);
    first = last + 1;
  }
  return {};
}

}  // namespace stakemine::experiment
