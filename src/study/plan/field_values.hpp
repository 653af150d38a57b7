// SPDX-License-Identifier: Apache-2.0
/// Chooses the values that a plan of one field tries.
#pragma once

#include "study/judge/field_plan.hpp"
#include "study/judge/goal.hpp"

#include <cstddef>
#include <optional>
#include <vector>

namespace stakemine::study {

inline constexpr double kPlanTolerance = 0.01;

/// The design that gives the field this value. It has no runs.
[[nodiscard]] Design design_with(const FieldPlan& plan, const config::Value& value);
[[nodiscard]] inline const config::Value& value_of(const Design& design) {
  return design.changes.front().value;
}

/// Nine values from the preferred end of the range to the other, with equal ratios (with equal differences if the range
/// begins at 0). They are fewer if whole numbers repeat.
[[nodiscard]] std::vector<config::Value> first_values(const FieldPlan& plan);
/// The rounded value halfway between two others; absent if no further whole number lies between them.
[[nodiscard]] std::optional<config::Value> middle_of(const FieldPlan& plan, const config::Value& left,
                                                     const config::Value& right);
/// Whether two values differ by at most 1 %, or in a plan of whole numbers by at most 1.
[[nodiscard]] bool ends_bisection(const FieldPlan& plan, double left, double right);
/// Returns the values that a bisection between two values may try next: their middle, then the middles of both halves,
/// and so on. It adds only whole levels, and at most `max_count` values. Empty if the bisection has ended.
[[nodiscard]] std::vector<config::Value> next_middles(const FieldPlan& plan, const config::Value& left,
                                                      const config::Value& right, std::size_t max_count);
/// Inserts middles, from the back of the list, wherever two neighbours of equal sign differ by over a factor of three.
/// It stops at 16 values. The judge tests them from the back, and would otherwise jump to a much safer value than it
/// needs.
void split_large_plan_steps(const FieldPlan& plan, std::vector<config::Value>& values);

}  // namespace stakemine::study
