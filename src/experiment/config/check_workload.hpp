// SPDX-License-Identifier: Apache-2.0
/// Checks of a config that need the task's data, and defaults that depend on it.
#pragma once

#include "stakemine/experiment/config.hpp"
#include "stakemine/incentive/reward.hpp"
#include "stakemine/protocol/validator_population.hpp"
#include "stakemine/protocol/workload.hpp"

namespace stakemine::experiment {

/// \throws UserError if the reward rule or the verification needs something that the task does not have.
void check_workload(const ExperimentConfig& config, const incentive::RewardRule& reward,
                    const protocol::Verification* verification, const protocol::Workload& workload);

/// Returns the validators with an evaluation method for each group. \throws UserError if the task does not support a
/// configured method.
[[nodiscard]] protocol::ValidatorPopulation choose_evaluations(const ExperimentConfig& config,
                                                               const protocol::Workload& workload,
                                                               protocol::ValidatorPopulation validators);

}  // namespace stakemine::experiment
