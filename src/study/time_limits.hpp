// SPDX-License-Identifier: Apache-2.0
/// The tightest time limit lies at a cliff: if the real network is a little slower than the model, most updates are
/// late. New seeds do not show this, so a plan also tests a time limit on slower hardware.
#pragma once

#include <string_view>

namespace stakemine::experiment {
struct ExperimentConfig;
}

namespace stakemine::study {

/// The slower hardware has this share of every bandwidth and every computing speed.
inline constexpr double kSlowerSpeed = 0.85;
inline constexpr const char* kOnSlowerHardware = "with links and computers that are 15 % slower";

/// Whether the field with this JSON pointer is a deadline or a timeout.
[[nodiscard]] bool is_time_limit_field(std::string_view pointer);

/// Latencies and the times of faults stay as they are. \throws UserError for a user's own network model.
[[nodiscard]] experiment::ExperimentConfig on_slower_hardware(experiment::ExperimentConfig config);

}  // namespace stakemine::study
