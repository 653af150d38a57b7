// SPDX-License-Identifier: Apache-2.0
#include "study/judge/field_goal.hpp"

#include "stakemine/config/changes.hpp"

#include "study/old_formats.hpp"

#include <algorithm>

namespace stakemine::study {

Goal goal_of_plan(const PlanConfig& plan, const config::Condition& condition) {
  Goal goal{.ignores_outcomes = plan.has_old_journal};
  std::vector<std::string> paths;
  const auto require = [&](const config::Condition& one) {
    goal.requirements.push_back({.figure = {one.figure, one.figure, paths.size()}, .condition = one});
    paths.push_back(one.figure);
  };
  require(condition);
  std::ranges::for_each(plan.further_conditions, require);
  goal.layout = {RecordLayout::Kind::plan, std::move(paths), plan.has_old_journal ? traits_by_name : traits_of};
  return goal;
}

void complete_goal(Goal& goal, const PlanConfig& plan, std::span<const PlanAttempt> first) {
  Variation variation{.paths = {config::pointer_tokens(plan.pointer)}, .is_one_number = true};
  std::vector<Design> designs;
  for (const PlanAttempt& attempt : first)
    for (const RunView& run : designs.emplace_back(design_of(goal, attempt)).runs) {
      variation.has_stop = variation.has_stop || run.has_stop;
      variation.has_counted_quorum = variation.has_counted_quorum || has_counted_quorum(run.figures);
      variation.has_ratings = variation.has_ratings || has_ratings(run.key_figures);
    }
  add_implied_requirements(goal, variation);
  find_most_work(goal, designs);
}

Design design_of(const Goal& goal, const PlanAttempt& attempt) {
  Design design{.has_all_seeds = true};
  for (const PlanRun& run : attempt.runs) design.runs.push_back(goal.layout.view(run, design.runs.size()));
  return design;
}

void judge_attempt(const Goal& goal, PlanAttempt& attempt) {
  const Design design = design_of(goal, attempt);
  attempt.meets = standing_of(goal, design).meets();
  attempt.may_meet = sample_of(goal, design).may_hold();
  attempt.mean = design.pooled(0);
  attempt.further_means.clear();
  for (const Requirement& one : std::span{goal.requirements}.subspan(1)) {
    const std::optional<double> figure = figure_in(design, one);
    if (!one.is_implied) attempt.further_means.push_back(figure);
    if (!one.is_implied || one.holds(*figure)) continue;
    if (one.work) attempt.loses_too_much = attempt.mean.has_value();
    if (!one.work) attempt.misses_stop = true;
  }
}

}  // namespace stakemine::study
