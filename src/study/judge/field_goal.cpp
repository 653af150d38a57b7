// SPDX-License-Identifier: Apache-2.0
#include "study/judge/field_goal.hpp"

#include "stakemine/config/changes.hpp"

#include "study/old_formats.hpp"

#include <algorithm>

namespace stakemine::study {

Goal goal_of_plan(const PlanConfig& plan, const config::Condition& condition) {
  Goal goal{.ignores_outcomes = plan.has_old_journal};
  std::vector<std::string> paths;
  const auto require = [&](const config::Condition& written) {
    const std::size_t metric = paths.size();
    goal.requirements.push_back(
        {.figure = {.name = written.figure, .path = written.figure, .metric = metric}, .condition = written});
    paths.push_back(written.figure);
  };
  require(condition);
  for (const config::Condition& further : plan.further_conditions) require(further);
  // Describe the records of the runs. An old journal needs the traits that its release derived from a figure's name.
  const RecordLayout::TraitsOf traits = plan.has_old_journal ? traits_by_name : traits_of;
  goal.layout = {RecordLayout::Kind::plan, std::move(paths), traits};
  return goal;
}

void complete_goal(Goal& goal, const PlanConfig& plan, std::span<const PlanAttempt> first) {
  std::vector<Design> designs;
  for (const PlanAttempt& attempt : first) designs.push_back(design_of(goal, attempt));

  // Describe what the plan varies, and read from the runs which features its config has.
  Variation variation{.paths = {config::pointer_tokens(plan.pointer)}, .is_one_number = true};
  for (const Design& design : designs) {
    for (const RunView& run : design.runs) {
      if (run.has_stop) variation.has_stop = true;
      if (has_counted_quorum(run.figures)) variation.has_counted_quorum = true;
      if (has_ratings(run.key_figures)) variation.has_ratings = true;
    }
  }
  add_implied_requirements(goal, variation);
  find_most_work(goal, designs);
}

Design design_of(const Goal& goal, const PlanAttempt& attempt) {
  Design design{.has_all_seeds = true};
  for (const TrialRecord& run : attempt.runs) {
    const std::uint64_t repetition = design.runs.size();
    design.runs.push_back(goal.layout.view(run, repetition));
  }
  return design;
}

void judge_attempt(const Goal& goal, PlanAttempt& attempt) {
  const Design design = design_of(goal, attempt);
  attempt.meets = standing_of(goal, design).meets();
  attempt.may_meet = sample_of(goal, design).may_hold();
  attempt.mean = design.pooled(0);  // Metric 0 is the figure of the first condition.
  for (const RunView& run : design.runs)
    attempt.lost_share = std::max(attempt.lost_share, run.judgement.lost_share.value_or(0));

  // Store the means of the further conditions that the user has written, and note which implied ones fail.
  attempt.further_means.clear();
  const auto further_requirements = std::span{goal.requirements}.subspan(1);
  for (const Requirement& requirement : further_requirements) {
    const std::optional<double> figure = figure_in(design, requirement);
    if (!requirement.is_implied) {
      attempt.further_means.push_back(figure);
      continue;
    }
    if (requirement.holds(*figure)) continue;  // Every run of a plan has the figures of the implied requirements.
    // An implied requirement demands either useful work, or that the runs reach their "stop_when".
    if (requirement.work) {
      // Blame the lost work only if the attempt has a result at all.
      attempt.loses_too_much = attempt.mean.has_value();
    } else {
      attempt.misses_stop = true;
    }
  }
}

}  // namespace stakemine::study
