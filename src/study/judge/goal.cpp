// SPDX-License-Identifier: Apache-2.0
#include "study/judge/goal.hpp"

#include "config/upper_limit.hpp"
#include "experiment/summary/key_figures.hpp"
#include "study/judge/single_runs.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

// Returns the mean of the objective. It is absent if a run has not worked or lacks the figure. With Goal::in_runs, as
// many runs may do so as may miss a condition.
std::optional<double> objective_of(const Goal& goal, const Design& design) {
  const bool is_axis = goal.objective.path.empty();
  std::vector<Observation> usable;
  for (const RunView& run : design.runs) {
    const std::optional<double> value = is_axis ? design.number : run.values[goal.objective.metric];
    if (has_worked(run) && value && std::isfinite(*value)) usable.push_back({*value, run.seed, run.facts});
  }
  const RunShare share{.runs = design.runs.size(), .held = usable.size()};
  if (usable.empty() || !share.reaches(goal.in_runs.value_or(1))) return std::nullopt;
  if (is_axis) return design.number;
  return pooled_value(design.kind(goal.objective.metric), usable);
}

// Whether the user has written a condition on the useful work or on the missed ratings. It replaces the implied
// condition on the ratings.
bool has_own_rule_on_ratings(const Goal& goal) {
  return std::ranges::any_of(goal.requirements, [&](const Requirement& requirement) {
    const experiment::FigureTraits& traits = goal.metrics.all().at(requirement.figure.metric).traits;
    const bool limits_useful_work = traits.lost_work == experiment::LostWork::counted;
    const bool limits_missed_ratings = requirement.figure.path == experiment::kMissedRatingsPath;
    return limits_useful_work || limits_missed_ratings;
  });
}

std::string name_of_shortfall(const WorkMeasure& measure) {
  if (measure.basis == WorkMeasure::Basis::ratings) return "missing ratings";
  return measure.region.empty() ? "missing work" : "missing work in " + measure.region;
}

// Lists the objective if there is one, and then the figure of each requirement.
std::vector<JudgedFigure> judged_figures_of_goal(const Goal& goal) {
  using experiment::Better;
  std::vector<JudgedFigure> figures;
  const auto add = [&](const GoalFigure& figure, Better wanted) {
    const experiment::FigureTraits& traits = goal.metrics.all().at(figure.metric).traits;
    figures.push_back({figure.path, figure.metric, wanted, traits});
  };
  if (!goal.objective.path.empty()) {
    const Better wanted = goal.direction == PlanGoal::least ? Better::lower : Better::higher;
    add(goal.objective, wanted);
  }
  for (const Requirement& requirement : goal.requirements) add(requirement.figure, wanted_by(requirement.condition));
  return figures;
}

// Decides whether the designs differ in the size of their job. \param figures the objective first, if there is one.
ProblemSize problem_size_of_designs(const Goal& goal, std::span<const JudgedFigure> figures,
                                    const Variation& variation) {
  // If the quorum is a count, further miners are only spares and do not enlarge the job.
  const bool adds_only_spares = variation.has_counted_quorum && adds_only_miners(variation.paths);
  if (adds_only_spares) return ProblemSize::fixed;
  // Let the size vary if the designs differ in a single number, because the question is then about that number. The
  // exception is an objective that a design could improve by doing less.
  const bool gains_from_doing_less = !goal.objective.path.empty() && figures.front().traits.is_flattered();
  if (variation.is_one_number && !gains_from_doing_less) return ProblemSize::varies;
  return problem_size_of(variation.paths);  // Otherwise the varied fields decide.
}

// Returns the implied requirement that all runs reach their "stop_when".
Requirement implied_stop_requirement(const StudyMetrics& metrics) {
  // The figure is 1 for a run that has reached it, so its mean is 1 only if all have.
  return {.figure = {.name = kStopFigure, .path = kStopFigure, .metric = metrics.index_of(kStopFigure)},
          .text = std::string{kStopFigure} + " >= 1",
          .condition = {kStopFigure, config::Condition::Comparison::at_least, 1},
          .is_implied = true};
}

// Returns the implied requirement that a design does nearly as much of this work as the others.
Requirement implied_work_requirement(const StudyMetrics& metrics, const WorkMeasure& measure) {
  const std::string name = name_of_shortfall(measure);
  // Borrow the path of "lost_share", so that the shortfall is written like it. figure_in() computes the value itself.
  return {.figure = {.name = name, .path = "lost_share", .metric = metrics.index_of("lost_share")},
          .text = fmt::format("{} <= {:g} %", name, 100 * experiment::kToleratedLoss),
          .condition = {"lost_share", config::Condition::Comparison::at_most, experiment::kToleratedLoss},
          .is_implied = true,
          .work = measure,
          .most_work = std::make_shared<double>(0)};
}

double figure_of_requirement(const Criteria& criteria, std::size_t requirement) {
  return criteria[requirement + 1];  // The objective comes first.
}

// Rounds a limit to twelve significant digits. It leaves a limit as it is that is too large or too small for that.
double limit_with_twelve_digits(double limit) {
  constexpr double kTwelveDigits = 1e12;
  if (limit == 0) return limit;
  const double next_power_of_ten = std::pow(10, std::ceil(std::log10(std::abs(limit))));
  const double scale = kTwelveDigits / next_power_of_ten;
  const bool can_be_rounded = scale >= 1 && std::isfinite(scale);
  if (!can_be_rounded) return limit;
  return std::round(limit * scale) / scale;
}

}  // namespace

bool Requirement::is_upper_limit() const {
  return config::is_upper_limit(condition);
}

bool Requirement::holds(double value) const {
  return condition.holds(value);
}

double Requirement::distance(double value) const {
  const double limit = condition.limit;
  const double gap = std::abs(value - limit);
  if (gap == 0) return 0;
  const bool has_same_sign = (value > 0 && limit > 0) || (value < 0 && limit < 0);
  if (has_same_sign) return gap / std::max(std::abs(value), std::abs(limit));
  // The signs differ or one number is 0. Return a number between 1 and 2 that grows with the gap, so that such values
  // still have an order, and rank behind all values with the sign of the limit.
  return 2 - 1 / (1 + gap);
}

Goal Goal::with_limit(std::size_t requirement, double limit) const {
  Goal changed = *this;
  changed.requirements[requirement].condition.limit = limit;
  changed.requirements[requirement].is_implied = false;
  return changed;
}

Goal Goal::loosened(std::size_t requirement, double share) const {
  const Requirement& original = requirements[requirement];
  const double old_limit = original.condition.limit;
  const double signed_share = original.is_upper_limit() ? share : -share;
  const double new_limit = old_limit + signed_share * std::abs(old_limit);
  // Round the limit, so that a product such as 0.1 · 0.9 equals the number that a user would write.
  return with_limit(requirement, limit_with_twelve_digits(new_limit));
}

Goal Goal::for_new_search() const {
  Goal fresh = *this;
  for (Requirement& requirement : fresh.requirements)
    if (requirement.work) requirement.most_work = std::make_shared<double>(0);
  return fresh;
}

double Goal::gain(double value, double other) const {
  if (value == other) return 0;
  const double improvement = direction == PlanGoal::least ? other - value : value - other;
  const double reference = other == 0 ? value : other;  // This avoids a division by 0.
  return improvement / std::abs(reference);
}

void add_implied_requirements(Goal& goal, const Variation& variation) {
  // Examine the goal first, while it has only the requirements that the user has written.
  std::vector<JudgedFigure> figures = judged_figures_of_goal(goal);
  const ProblemSize size = problem_size_of_designs(goal, figures, variation);
  const bool compares_ratings =
      variation.has_ratings && gains_from_missed_ratings(figures) && !has_own_rule_on_ratings(goal);

  // Require that the runs reach their "stop_when". A run that ends without reaching it may be shorter and cheaper.
  const bool mentions_stop = std::ranges::count(figures, kStopFigure, &JudgedFigure::path) > 0;
  if (variation.has_stop && !mentions_stop) {
    goal.requirements.push_back(implied_stop_requirement(goal.metrics));
    figures.push_back({.path = kStopFigure});  // With it, a total needs no implied measure of the work.
  }

  // Require enough useful work, by each measure that applies.
  std::vector<WorkMeasure> measures = implied_measures(figures, size);
  if (compares_ratings) measures.push_back(kMeasureOfRatings);
  for (const WorkMeasure& measure : measures)
    goal.requirements.push_back(implied_work_requirement(goal.metrics, measure));
}

bool has_worked(experiment::Outcome outcome) {
  using enum experiment::Outcome;
  return outcome != no_updates && outcome != diverged && outcome != cut_short && outcome != overloaded;
}

bool has_worked(const RunView& run) {
  return run.failure.empty() && has_worked(run.judgement.outcome);
}

std::vector<Observation> Design::observations(std::size_t metric) const {
  std::vector<Observation> found;
  for (const RunView& run : runs) {
    const bool has_value = metric < run.values.size() && run.values[metric].has_value();
    if (has_value) found.push_back({.value = *run.values[metric], .seed = run.seed, .run = run.facts});
  }
  return found;
}

std::optional<double> Design::pooled(std::size_t metric) const {
  const std::vector<Observation> found = observations(metric);
  if (runs.empty() || found.size() < runs.size()) return std::nullopt;
  const double value = pooled_value(kind(metric), found);
  if (std::isnan(value)) return std::nullopt;
  return value;
}

std::optional<double> Design::mean(std::size_t metric) const {
  const std::optional<double> value = pooled(metric);
  if (!value || !std::isfinite(*value)) return std::nullopt;
  return value;
}

FigureEstimate Design::estimate(std::size_t metric) const {
  return estimate_figure({.kind = kind(metric)}, observations(metric));
}

double Design::mean_work(const WorkMeasure& measure) const {
  double sum = 0;
  for (const RunView& run : runs) {
    if (run.work) {
      sum += measure.of(*run.work);
    } else {
      // Use the share that was not lost, because older journals lack the work.
      sum += 1 - run.judgement.lost_share.value_or(0);
    }
  }
  return sum / static_cast<double>(runs.size());
}

void find_most_work(const Goal& goal, std::span<const Design> designs) {
  for (const Requirement& requirement : goal.requirements) {
    if (!requirement.work) continue;
    double& most_work = *requirement.most_work;
    for (const Design& design : designs) {
      const bool has_result = design.has_all_seeds && objective_of(goal, design).has_value();
      if (has_result) most_work = std::max(most_work, design.mean_work(*requirement.work));
    }
  }
}

std::optional<double> figure_in(const Goal& goal, const Design& design, const Requirement& requirement) {
  if (requirement.work) return shortfall_of(design.mean_work(*requirement.work), *requirement.most_work);
  if (goal.in_runs) return worst_tolerated_value(goal, design, requirement);
  return design.mean(requirement.figure.metric);
}

std::optional<Criteria> criteria_of(const Goal& goal, const Design& design) {
  const std::optional<double> objective = objective_of(goal, design);
  if (!objective) return std::nullopt;
  Criteria criteria{*objective};
  for (const Requirement& requirement : goal.requirements) {
    const std::optional<double> mean = figure_in(goal, design, requirement);
    if (!mean) return std::nullopt;
    criteria.push_back(*mean);
  }
  return criteria;
}

Misses misses_of(const Goal& goal, const Design& design) {
  constexpr std::uint64_t kBitOfFailure = 1;  // The implied conditions share it.
  constexpr std::uint64_t kBitOfFirstCondition = 2;
  constexpr double kDistanceWithoutFigure = 2;  // the upper bound of Requirement::distance()
  Misses misses{.has_failed = !objective_of(goal, design)};
  if (misses.has_failed) misses.bits = kBitOfFailure;
  for (std::size_t i = 0; i < goal.requirements.size(); ++i) {
    const Requirement& requirement = goal.requirements[i];
    const std::optional<double> figure = figure_in(goal, design, requirement);
    if (figure && requirement.holds(*figure)) continue;
    if (requirement.is_implied) {
      misses.bits |= kBitOfFailure;
      continue;
    }
    misses.bits |= kBitOfFirstCondition << i;
    misses.distance += figure ? requirement.distance(*figure) : kDistanceWithoutFigure;
  }
  return misses;
}

Sample sample_of(const Goal& goal, const Design& design) {
  Sample sample{.constraints = std::vector(goal.requirements.size() + 1, kConstraintWithoutResult)};
  for (const RunView& run : design.runs) sample.runs.push_back(run.facts);
  const RunShare share = runs_that_hold(goal, design);
  sample.misses = share.misses();
  const std::optional<Criteria> criteria = criteria_of(goal, design);
  if (!criteria) return sample;

  sample.constraints.back().holds = true;  // The design has a result.
  for (std::size_t i = 0; i < goal.requirements.size(); ++i) {
    const Requirement& requirement = goal.requirements[i];
    if (!requirement.is_implied && !goal.in_runs) {
      sample.constraints[i] = Constraint::of(requirement.condition, design.observations(requirement.figure.metric));
      continue;
    }
    // Judge the others only by their figure. Without margins, a slack only has to grow with the safety.
    const double figure = figure_of_requirement(*criteria, i);
    const double slack = requirement.is_upper_limit() ? -figure : figure;
    sample.constraints[i] = Constraint{.holds = requirement.holds(figure), .slack = slack};
  }
  if (goal.in_runs) add_doubt_about_share(goal, design, sample);
  return sample;
}

std::vector<WatchedFigure> watched_figures(const Goal& goal) {
  std::vector<WatchedFigure> figures;
  if (!goal.objective.path.empty()) figures.push_back({goal.objective.path});
  for (const Requirement& requirement : goal.requirements)
    if (!requirement.is_implied) figures.push_back({requirement.figure.path, requirement.condition});
  // A deadline keeps a round short however much work it loses, so these figures can hide a growing loss. Watch the lost
  // share too, if any of them has a steady state and thus needs longer runs.
  const auto has_steady_state = [](const WatchedFigure& figure) { return traits_of(figure.path).has_steady_state(); };
  if (std::ranges::any_of(figures, has_steady_state)) figures.push_back({"lost_share"});
  return figures;
}

std::vector<std::size_t> missed_requirements(const Goal& goal, const Criteria& criteria) {
  std::vector<std::size_t> missed;
  for (std::size_t i = 0; i < goal.requirements.size(); ++i) {
    const double figure = figure_of_requirement(criteria, i);
    if (!goal.requirements[i].holds(figure)) missed.push_back(i);
  }
  return missed;
}

Standing standing_of(const Goal& goal, const std::optional<Criteria>& criteria) {
  if (!criteria) return {.tier = Standing::Tier::has_no_result};
  const double objective = criteria->front();
  Standing standing{.tier = Standing::Tier::meets,
                    .objective = goal.direction == PlanGoal::least ? objective : -objective};
  for (const std::size_t missed : missed_requirements(goal, *criteria)) {
    const double figure = figure_of_requirement(*criteria, missed);
    standing.tier = Standing::Tier::misses;
    standing.distance += goal.requirements[missed].distance(figure);
  }
  return standing;
}

Standing standing_of(const Goal& goal, const Design& design) {
  return standing_of(goal, criteria_of(goal, design));
}

std::optional<std::size_t> best_design(const Goal& goal, std::span<const Design> designs) {
  std::optional<std::size_t> best;
  Standing best_standing;  // It begins as `has_no_result`, so only a design with a result can beat it.
  for (std::size_t i = 0; i < designs.size(); ++i) {
    if (!designs[i].has_all_seeds) continue;
    const Standing standing = standing_of(goal, designs[i]);
    if (standing < best_standing) {
      best = i;
      best_standing = standing;
    }
  }
  return best;
}

}  // namespace stakemine::study
