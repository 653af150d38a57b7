// SPDX-License-Identifier: Apache-2.0
/// Presents a plan of one field to the judge: its conditions are a goal, and each value is a design.
#pragma once

#include "study/judge/goal.hpp"

namespace stakemine::study {

/// Returns the goal with the conditions that the user has written.
[[nodiscard]] Goal goal_of_plan(const PlanConfig& plan, const config::Condition& condition);
/// Adds the implied conditions, which a user need not write. \param first the first attempts of the search. The most
/// useful work among them is the reference for all attempts.
void complete_goal(Goal& goal, const PlanConfig& plan, std::span<const PlanAttempt> first);
/// Presents the runs of one value of the field as a design.
[[nodiscard]] Design design_of(const Goal& goal, const PlanAttempt& attempt);
/// Sets the means and the verdicts of an attempt from its runs.
void judge_attempt(const Goal& goal, PlanAttempt& attempt);

}  // namespace stakemine::study
