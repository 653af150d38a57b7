// SPDX-License-Identifier: Apache-2.0
/// The features that only the conflicts of a user's own work name (features.hpp).
#pragma once

#include "experiment/config/features.hpp"
#include "tasks/own/own_work_task.hpp"

namespace stakemine::experiment::features {

inline bool needs_vectors(const config::Choice<adversary::Behavior>& behavior) {
  if (const auto* const sometimes = behavior.options_as<adversary::Intermittent::Options>())
    return !sometimes->behavior || needs_vectors(sometimes->behavior);
  if (const auto* const rider = behavior.options_as<adversary::FreeRider::Options>())
    return rider->sends != adversary::FreeRide::zeros;
  return !behavior.make()->is_honest();
}

constexpr Feature kOwnWork{"a custom workload", "/task",
                           [](Of f) { return tasks::own_work_of(f.config.task) != nullptr; }};
constexpr Feature kAttackOnVectors{"an attack on updates or rows", "/miners/{}/behavior",
                                   [](Of f) { return needs_vectors(f.config.miners[f.item].behavior); },
                                   R"(expected "honest", or "free_rider" without "sends")",
                                   [](const ExperimentConfig& config) { return config.miners.size(); }};
constexpr Feature kComparedUpdates{"verification that compares miners", "/protocol/verification",
                                   [](Of f) { return kVerification.is_on(f) && !kRecomputation.is_on(f); },
                                   R"(choose another, such as "audit")"};
constexpr Feature kUpdateWeights{"a weighting of updates", "/aggregation/weighting",
                                 [](Of f) { return f.config.aggregation.weighting.has_value(); }};

}  // namespace stakemine::experiment::features
