// SPDX-License-Identifier: Apache-2.0
/// The direction and the outcome of a plan, which searches for the best design that meets some conditions.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <utility>

namespace stakemine::study {

/// No value of a plan, and no test of an answer, gets more seeds.
inline constexpr std::uint64_t kMostPlanSeeds = 10'000;

enum class PlanGoal : std::uint8_t { least, most };
[[nodiscard]] std::span<const std::pair<std::string_view, PlanGoal>> enum_names(PlanGoal);

enum class PlanOutcome : std::uint8_t {
  unfinished,
  found,
  at_bound,      ///< the best design lies at the ends of the ranges, and no condition keeps it from being better
  out_of_reach,  ///< no design that was tried meets the conditions
};
[[nodiscard]] std::string_view name_of(PlanOutcome outcome);

}  // namespace stakemine::study
