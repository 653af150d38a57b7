// SPDX-License-Identifier: Apache-2.0
#include "study/judge/single_runs.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace stakemine::study {
namespace {

// Returns the figure that a requirement limits; absent if the run has not worked, or lacks a finite one.
std::optional<double> value_in_run(const Requirement& requirement, const RunView& run) {
  const std::optional<double> value = run.values[requirement.figure.metric];
  if (!has_worked(run) || !value || !std::isfinite(*value)) return std::nullopt;
  return value;
}

bool holds_in_run(const Requirement& requirement, const RunView& run) {
  if (requirement.work) return has_worked(run);
  const std::optional<double> value = value_in_run(requirement, run);
  return value && requirement.holds(*value);
}

bool meets_goal_in_run(const Goal& goal, const RunView& run) {
  const auto holds = [&run](const Requirement& requirement) { return holds_in_run(requirement, run); };
  return std::ranges::all_of(goal.requirements, holds);
}

// Orders runs, the best first: by whether they miss, and then by their largest signed distance from a limit.
std::pair<bool, double> badness_of_run(const Goal& goal, const RunView& run) {
  double worst = -INFINITY;
  for (const Requirement& requirement : goal.requirements) {
    if (requirement.work) continue;
    const std::optional<double> value = value_in_run(requirement, run);
    if (!value) return {true, INFINITY};
    const double distance = requirement.distance(*value);
    // A figure at its limit, such as no loss, says nothing about the others.
    if (distance > 0) worst = std::max(worst, requirement.holds(*value) ? -distance : distance);
  }
  return {!meets_goal_in_run(goal, run), worst};
}

std::uint64_t runs_to_leave_out(const Goal& goal, const Design& design) {
  const std::uint64_t runs = design.runs.size();
  const std::uint64_t tolerated = tolerated_misses(runs, goal.in_runs.value());
  // All designs of a search share its few seeds, so one unlucky seed would reject them all. Leave out one more run
  // there, if two remain. The new seeds then decide.
  const bool spares_one_more = design.has_all_seeds && runs > tolerated + 2;
  return tolerated + (spares_one_more ? 1 : 0);
}

}  // namespace

RunShare runs_that_hold(const Goal& goal, const Design& design) {
  RunShare share{.runs = design.runs.size()};
  for (const RunView& run : design.runs) share.held += meets_goal_in_run(goal, run) ? 1 : 0;
  return share;
}

RunShare runs_that_hold(const Requirement& requirement, const Design& design) {
  RunShare share{.runs = design.runs.size()};
  for (const RunView& run : design.runs) share.held += holds_in_run(requirement, run) ? 1 : 0;
  return share;
}

std::optional<double> worst_tolerated_value(const Goal& goal, const Design& design, const Requirement& requirement) {
  std::vector<std::pair<std::pair<bool, double>, std::size_t>> ranked;
  for (std::size_t i = 0; i < design.runs.size(); ++i) ranked.emplace_back(badness_of_run(goal, design.runs[i]), i);
  std::ranges::sort(ranked);
  ranked.resize(ranked.size() - runs_to_leave_out(goal, design));

  std::vector<double> values;
  for (const auto& [badness, index] : ranked) {
    const std::optional<double> value = value_in_run(requirement, design.runs[index]);
    if (!value) return std::nullopt;
    values.push_back(*value);
  }
  if (values.empty()) return std::nullopt;
  return requirement.is_upper_limit() ? std::ranges::max(values) : std::ranges::min(values);
}

void add_doubt_about_share(const Goal& goal, const Design& design, Sample& sample) {
  const double wanted = goal.in_runs.value();
  const RunShare share = runs_that_hold(goal, design);
  const bool is_inconclusive = share.lower_bound() < wanted && wanted <= share.upper_bound();
  sample.constraints.back() = {
      .holds = share.reaches(wanted), .slack = static_cast<double>(share.held), .is_inconclusive = is_inconclusive};
  for (std::size_t i = 0; i < goal.requirements.size(); ++i) {
    const Requirement& requirement = goal.requirements[i];
    const bool is_missed = !requirement.work && runs_that_hold(requirement, design).misses() > 0;
    sample.constraints[i].is_inconclusive = is_inconclusive && is_missed;
  }
}

}  // namespace stakemine::study
