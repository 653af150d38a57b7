// SPDX-License-Identifier: Apache-2.0
/// Tests the answer of a plan of one field on new seeds, and a time limit also on slower hardware. If the answer does
/// not hold, it looks for the nearest value that does. docs/internals/searches.md explains the rules.
#pragma once

#include "stakemine/study/plan.hpp"

#include "study/confirmation.hpp"
#include "study/time_limits.hpp"

#include <functional>
#include <optional>
#include <vector>

namespace stakemine::study {

/// What the check must know about the config of the answer. The journal keeps it, because a report has no config.
struct CheckRules {
  bool has_draws = true;
  bool has_rare_faults = false;
  std::uint64_t most_seeds = kMostNewSeeds;  ///< for each value
  bool is_before_0_9 = false;                ///< such a plan has no runs for rare losses and slower hardware

  [[nodiscard]] static CheckRules of(const experiment::ExperimentConfig& config, const PlanAttempt& answer);
  [[nodiscard]] static CheckRules from_journal(std::vector<std::optional<double>> values);
  [[nodiscard]] std::vector<std::optional<double>> for_journal() const;
};

/// The services of the search.
struct CheckTools {
  /// Absent if a run is missing.
  std::function<std::optional<PlanAttempt>(const config::Value&, SeedRange, Hardware)> measure;
  /// [conditions][seeds] as for evidence_of(); empty for a figure that a run lacks.
  std::function<std::vector<std::vector<double>>(const PlanAttempt&)> margins;
  /// The values to test, the answer last.
  std::vector<config::Value> values;
  /// A value between two that did not pass. Empty unless the further one misses a condition that the nearer one meets.
  std::function<std::vector<config::Value>(const PlanAttempt& nearer, const PlanAttempt& further)> between;
};

/// The nearest number with so many significant digits.
[[nodiscard]] double with_digits(double number, std::uint64_t digits);
/// Moves a time limit as far as the slower hardware moves all times, and rounds it to two digits on the safe side.
[[nodiscard]] double with_margin(PlanGoal goal, double limit_s);

/// Completes a result that has an answer. \return false if a run is missing.
[[nodiscard]] bool check_answer(const PlanConfig& plan, const CheckRules& rules, CheckTools tools, PlanResult& result);

}  // namespace stakemine::study
