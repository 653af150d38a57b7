// SPDX-License-Identifier: Apache-2.0
/// The attempts of a plan for one field: the values that it tries, their runs, and what these show.
#pragma once

#include "stakemine/config/axis.hpp"
#include "stakemine/study/plan.hpp"

#include "study/judge/judge.hpp"
#include "study/judge/time_limits.hpp"
#include "study/runs/run_view.hpp"
#include "study/runs/search_runs.hpp"

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

namespace stakemine::study {

inline constexpr double kPlanTolerance = 0.01;

/// Describes the first values of a plan as the axis of a sweep.
[[nodiscard]] config::AxisConfig axis_of_plan(const PlanConfig& plan);
/// The rounded value halfway between two others; absent if no further whole number lies between them.
[[nodiscard]] std::optional<config::Value> middle_of(const PlanConfig& plan, const config::Value& left,
                                                     const config::Value& right);
/// Whether two values differ by at most 1 %, or in a plan of whole numbers by at most 1.
[[nodiscard]] bool ends_bisection(const PlanConfig& plan, double left, double right);
/// Returns the values that a bisection between two values may try next: their middle, then the middles of both halves,
/// and so on. It adds only whole levels, and at most `max_count` values. Empty if the bisection has ended.
[[nodiscard]] std::vector<config::Value> next_middles(const PlanConfig& plan, const config::Value& left,
                                                      const config::Value& right, std::size_t max_count);
/// Inserts middles, from the back of the list, wherever two neighbours of equal sign differ by over a factor of three.
/// It stops at 16 values. The judge tests them from the back, and would otherwise jump to a much safer value than it
/// needs.
void split_large_plan_steps(const PlanConfig& plan, std::vector<config::Value>& values);

/// Describes the runs of one value under these seeds.
[[nodiscard]] RunRequest plan_request(const PlanConfig& plan, const PlanSubject& subject, const config::Value& value,
                                      SeedRange seeds, Hardware hardware = Hardware::as_described);
[[nodiscard]] std::vector<RunRequest> first_requests(const PlanConfig& plan, const PlanSubject& subject);
/// Returns what the journal stores of a run: its figures and its outcome.
[[nodiscard]] StoredValues plan_values(const PlanSubject& subject, const experiment::RunResult& result,
                                       const experiment::ExperimentConfig& config);
/// Whether the mean rises by over 1 % from some attempt to a later one, and also falls by that much.
[[nodiscard]] bool rises_and_falls(std::span<const PlanAttempt> attempts);

}  // namespace stakemine::study
