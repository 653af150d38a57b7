// SPDX-License-Identifier: Apache-2.0
/// Lets the judge test the answer of a plan of one field, and then ever safer values until one holds.
#pragma once

#include "study/judge/long_run.hpp"
#include "study/old_formats.hpp"

namespace stakemine::study {

/// The functions by which the test reaches the search.
struct CheckTools {
  /// Absent if a run is missing.
  std::function<std::optional<PlanAttempt>(const config::Value&, SeedRange, Hardware)> measure;
  std::span<const config::Condition> conditions;
  /// The values to test, the answer last.
  std::vector<config::Value> values;
  /// A value between two that did not pass. Empty unless the further one misses a condition that the nearer one meets.
  std::function<std::vector<config::Value>(const PlanAttempt& nearer, const PlanAttempt& further)> between;
  /// Repeats a value for longer, beside its runs under these seeds. May return null.
  std::function<std::shared_ptr<const LongRun>(const config::Value&, SeedRange)> repeat;
};

/// Returns one constraint for each condition. A last one stands for all implied conditions.
[[nodiscard]] Sample sample_of(std::span<const config::Condition> conditions, const PlanAttempt& attempt);

/// The nearest number with so many significant digits.
[[nodiscard]] double with_digits(double number, std::uint64_t digits);
/// Moves a time limit as far as the slower hardware moves all times, and rounds it to two digits on the safe side.
[[nodiscard]] double with_margin(PlanGoal goal, double limit_s);

/// Completes a result that has an answer. \return false if a run is missing.
[[nodiscard]] bool check_answer(const PlanConfig& plan, const StoredRules& rules, CheckTools tools, PlanResult& result);

}  // namespace stakemine::study
