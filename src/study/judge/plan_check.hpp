// SPDX-License-Identifier: Apache-2.0
/// Lets the judge test the answer of a plan of one field, and then ever safer values until one holds.
#pragma once

#include "study/judge/field_goal.hpp"
#include "study/old_formats.hpp"

namespace stakemine::study {

/// The functions by which the test reaches the search.
struct CheckTools {
  /// Runs a value. Returns nothing if a run is missing.
  std::function<std::optional<PlanAttempt>(const config::Value&, SeedRange, Hardware)> measure;
  const Goal* goal = nullptr;
  /// The values to test, as a stack: the answer is last, and the safest value is first.
  std::vector<config::Value> values;
  /// Returns one value between two that did not pass, of which `nearer` is nearer to the answer. It returns none unless
  /// `further` misses a condition that `nearer` meets.
  std::function<std::vector<config::Value>(const PlanAttempt& nearer, const PlanAttempt& further)> between;
  /// Repeats a value for longer, beside its runs under these seeds. May return null.
  std::function<std::shared_ptr<const LongRun>(const config::Value&, SeedRange)> repeat;
};

/// Completes a result that has an answer. \return false if a run is missing.
[[nodiscard]] bool check_answer(const PlanConfig& plan, const StoredRules& rules, CheckTools tools, PlanResult& result);

}  // namespace stakemine::study
