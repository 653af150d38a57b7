// SPDX-License-Identifier: Apache-2.0
/// Tests a time limit on slower hardware. The tightest limit has no margin: if the real network is a little slower than
/// the model, most updates are late. New seeds do not show this.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace stakemine::config {
struct Override;
}
namespace stakemine::experiment {
struct ExperimentConfig;
}

namespace stakemine::study {

enum class PlanGoal : std::uint8_t;

enum class Hardware : std::uint8_t { as_described, slower, slower_with_long_limits };
/// Tells the runs on this hardware apart in a journal.
[[nodiscard]] const char* mark_of(Hardware hardware);

/// The slower hardware has this share of every bandwidth and every computing speed.
inline constexpr double kSlowerSpeed = 0.85;
inline constexpr const char* kOnSlowerHardware = "with links and computers that are 15 % slower";

/// Whether the field with this JSON pointer is a deadline or a timeout.
[[nodiscard]] bool is_time_limit_field(std::string_view pointer);
/// Whether the change gives such a field a time.
[[nodiscard]] bool sets_time_limit(const config::Override& change);

/// False for a user's own network model.
[[nodiscard]] bool can_be_slowed(experiment::ExperimentConfig config);
/// Returns the config with slower links and computers, unless the hardware is as described. Latencies and the times of
/// faults stay as they are. \param changes have set the time limits that `slower_with_long_limits` lengthens.
[[nodiscard]] experiment::ExperimentConfig on_hardware(experiment::ExperimentConfig config, Hardware hardware,
                                                       std::span<const config::Override> changes);

/// Moves a time limit as far as the slower hardware moves all times, and rounds it to two digits on the safe side.
/// \param goal `least` lengthens the limit, and `most` shortens it.
[[nodiscard]] double with_margin(PlanGoal goal, double limit_s);

}  // namespace stakemine::study
