// SPDX-License-Identifier: Apache-2.0
/// Exactly equal miners that work at their own pace stay in step: all of them download, and then all compute while the
/// link is idle. Real miners drift apart, and use a shared link better.
#pragma once

#include "stakemine/config/document.hpp"

#include <vector>

namespace stakemine::experiment {

struct ExperimentConfig;
struct Summary;

/// Whether miners work at their own pace, and those of each group have one speed that never varies.
[[nodiscard]] bool may_stay_in_step(const ExperimentConfig& config);
/// The share of the run's critical path in which transfers waited for each other, on any shared link.
[[nodiscard]] double shared_link_wait(const Summary& summary);
/// Whether the miners of this run may have waited for each other on a link, in step. Runs and studies both ask this.
[[nodiscard]] bool shares_a_link(const Summary& summary);
/// The changes that give 5 % of noise to the speed of every miner that has no `slowdown`.
[[nodiscard]] std::vector<config::Override> speed_noise(const ExperimentConfig& config);

/// An answer that this noise moves by more than this share gets a warning.
inline constexpr double kToleratedNoiseEffect = 0.1;
inline constexpr const char* kEqualMinersInStep = "Exactly equal miners stay in step, which real ones do not.";
inline constexpr const char* kHowToAddNoise =
    R"(To model that, give the miners `"slowdown": {"type": "lognormal", "sigma": 0.05}`.)";

}  // namespace stakemine::experiment
