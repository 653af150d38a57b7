// SPDX-License-Identifier: Apache-2.0
/// Gives the figures of a plan's runs to the estimator that all studies share.
#pragma once

#include "stakemine/study/plan.hpp"

#include "study/judge/figure_estimate.hpp"

#include <cmath>

namespace stakemine::study {

[[nodiscard]] inline std::optional<double> mean_of(const PlanAttempt& attempt, std::size_t condition) {
  return condition == 0 ? attempt.mean : attempt.further_means[condition - 1];
}

/// The figure of a condition in the runs that have it.
[[nodiscard]] inline std::vector<Observation> observations_of(const PlanAttempt& attempt, std::size_t condition) {
  std::vector<Observation> found;
  for (const PlanRun& run : attempt.runs) {
    if (condition > run.further_figures.size()) continue;
    if (const std::optional<double> value = condition == 0 ? run.figure : run.further_figures[condition - 1])
      found.push_back({*value, found.size(), facts_in(run.key_figures, run.further_figures)});
  }
  return found;
}

/// Absent if a run lacks the figure. That of the first condition may be infinite, and the others must be finite.
[[nodiscard]] inline std::optional<double> estimate_of(const PlanAttempt& attempt, std::size_t condition,
                                                       std::string_view path) {
  const std::vector<Observation> runs = observations_of(attempt, condition);
  if (runs.size() < attempt.runs.size()) return std::nullopt;
  const double value = pooled_value(traits_of(path).kind, runs);
  return (condition == 0 ? !std::isnan(value) : std::isfinite(value)) ? std::optional{value} : std::nullopt;
}

}  // namespace stakemine::study
