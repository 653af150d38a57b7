// SPDX-License-Identifier: Apache-2.0
#include "study/judge/goal.hpp"

#include "config/upper_limit.hpp"
#include "experiment/summary/key_figures.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/core.h>

namespace stakemine::study {
namespace {

// Absent if a run has not worked or lacks the figure. Without an objective, all designs are equally good.
std::optional<double> objective_of(const Goal& goal, const Design& design) {
  const auto counts = [&](const RunView& run) { return goal.ignores_outcomes ? run.failure.empty() : has_worked(run); };
  if (!std::ranges::all_of(design.runs, counts)) return std::nullopt;
  return goal.objective.path.empty() ? 0 : design.mean(goal.objective.metric);
}

// A condition on the useful work or on the missed ratings replaces the implied one.
bool has_own_rule_on_ratings(const Goal& goal) {
  return std::ranges::any_of(goal.requirements, [&](const Requirement& requirement) {
    const experiment::FigureTraits& traits = goal.layout.metrics().at(requirement.figure.metric).traits;
    return traits.lost_work == experiment::LostWork::counted ||
           requirement.figure.path == experiment::kMissedRatingsPath;
  });
}

std::string name_of_shortfall(const WorkMeasure& measure) {
  if (measure.basis == WorkMeasure::Basis::ratings) return "missing ratings";
  return measure.region.empty() ? "missing work" : "missing work in " + measure.region;
}

}  // namespace

bool Requirement::is_upper_limit() const {
  return config::is_upper_limit(condition);
}

bool Requirement::holds(double value) const {
  return condition.holds(value);
}

double Requirement::distance(double value) const {
  const double limit = condition.limit, gap = std::abs(value - limit);
  if (gap == 0) return 0;
  // All values differ from a limit of 0 by 100 %, so their size must tell which is closer.
  const bool has_same_sign = (value > 0 && limit > 0) || (value < 0 && limit < 0);
  return has_same_sign ? gap / std::max(std::abs(value), std::abs(limit)) : 2 - 1 / (1 + gap);
}

Goal Goal::with_limit(std::size_t requirement, double limit) const {
  Goal changed = *this;
  changed.requirements[requirement].condition.limit = limit;
  changed.requirements[requirement].is_implied = false;
  return changed;
}

Goal Goal::loosened(std::size_t requirement, double share) const {
  const Requirement& own = requirements[requirement];
  const double limit = own.condition.limit + (own.is_upper_limit() ? share : -share) * std::abs(own.condition.limit);
  // A product such as 0.1 · 0.9 must equal the number that a user would write.
  constexpr double kDigits = 1e12;
  const double unit = limit == 0 ? 1 : kDigits / std::pow(10, std::ceil(std::log10(std::abs(limit))));
  return with_limit(requirement, unit >= 1 && std::isfinite(unit) ? std::round(limit * unit) / unit : limit);
}

double Goal::gain(double value, double other) const {
  if (value == other) return 0;
  return (direction == PlanGoal::least ? other - value : value - other) / std::abs(other == 0 ? value : other);
}

void add_implied_requirements(Goal& goal, const Variation& variation) {
  using Comparison = config::Condition::Comparison;
  std::vector<JudgedFigure> figures;
  const auto judge_by = [&](const GoalFigure& one, experiment::Better wanted) {
    figures.push_back({one.path, one.metric, wanted, goal.layout.metrics().at(one.metric).traits});
  };
  if (!goal.objective.path.empty())
    judge_by(goal.objective,
             goal.direction == PlanGoal::least ? experiment::Better::lower : experiment::Better::higher);
  // Unless doing less improves the objective, the question is about the number itself, which may size the job.
  const bool may_size_job = variation.is_one_number && (figures.empty() || !figures.front().traits.is_flattered());
  for (const Requirement& one : goal.requirements) judge_by(one.figure, wanted_by(one.condition));
  const bool compares_ratings =
      variation.has_ratings && gains_from_missed_ratings(figures) && !has_own_rule_on_ratings(goal);

  // A run that ends without reaching its aim may be shorter and cheaper than one that reaches it.
  if (variation.has_stop && std::ranges::count(figures, kStopFigure, &JudgedFigure::path) == 0) {
    goal.requirements.push_back({.figure = {kStopFigure, kStopFigure, goal.layout.place_of(kStopFigure)},
                                 .text = std::string{kStopFigure} + " >= 1",
                                 .condition = {kStopFigure, Comparison::at_least, 1},
                                 .is_implied = true});
    figures.push_back({kStopFigure});
  }
  ProblemSize size = may_size_job ? ProblemSize::varies : problem_size_of(variation.paths);
  if (variation.has_counted_quorum && adds_only_miners(variation.paths)) size = ProblemSize::fixed;
  std::vector<WorkMeasure> measures = implied_measures(figures, size);
  if (compares_ratings) measures.push_back(kMeasureOfRatings);
  for (const WorkMeasure& measure : measures) {
    // The missing work is written like a lost share.
    const std::string name = name_of_shortfall(measure);
    goal.requirements.push_back({.figure = {name, "lost_share", goal.layout.place_of("lost_share")},
                                 .text = fmt::format("{} <= {:g} %", name, 100 * kToleratedShortfall),
                                 .condition = {"lost_share", Comparison::at_most, kToleratedShortfall},
                                 .is_implied = true,
                                 .work = measure,
                                 .most_work = std::make_shared<double>(0)});
  }
}

bool has_worked(experiment::Outcome outcome) {
  using enum experiment::Outcome;
  return outcome != no_updates && outcome != diverged && outcome != cut_short;
}

bool has_worked(const RunView& run) {
  return run.failure.empty() && has_worked(run.judgement.outcome);
}

std::vector<Observation> Design::observations(std::size_t metric) const {
  std::vector<Observation> found;
  for (const RunView& run : runs)
    if (metric < run.values.size() && run.values[metric])
      found.push_back({run.values[metric].value_or(0), run.seed, run.facts});
  return found;
}

std::optional<double> Design::pooled(std::size_t metric) const {
  const std::vector<Observation> found = observations(metric);
  const double value = runs.empty() || found.size() < runs.size() ? NAN : pooled_value(kind(metric), found);
  return std::isnan(value) ? std::nullopt : std::optional{value};
}

std::optional<double> Design::mean(std::size_t metric) const {
  const std::optional<double> value = pooled(metric);
  return value && std::isfinite(*value) ? value : std::nullopt;
}

FigureEstimate Design::estimate(std::size_t metric) const {
  return estimate_figure({.kind = kind(metric)}, observations(metric));
}

double Design::mean_work(const WorkMeasure& measure) const {
  double sum = 0;
  for (const RunView& run : runs) sum += run.work ? measure.of(*run.work) : 1 - run.judgement.lost_share.value_or(0);
  return sum / static_cast<double>(runs.size());
}

void find_most_work(Goal& goal, std::span<const Design> designs) {
  for (const Requirement& requirement : goal.requirements)
    for (const Design& design : designs)
      if (requirement.work && design.has_all_seeds && objective_of(goal, design))
        *requirement.most_work = std::max(*requirement.most_work, design.mean_work(*requirement.work));
}

std::optional<double> figure_in(const Design& design, const Requirement& requirement) {
  if (requirement.work) return shortfall_of(design.mean_work(*requirement.work), *requirement.most_work);
  return design.mean(requirement.figure.metric);
}

std::optional<Criteria> criteria_of(const Goal& goal, const Design& design) {
  const std::optional<double> objective = objective_of(goal, design);
  if (!objective) return std::nullopt;
  Criteria criteria{*objective};
  for (const Requirement& requirement : goal.requirements) {
    const std::optional<double> mean = figure_in(design, requirement);
    if (!mean) return std::nullopt;
    criteria.push_back(*mean);
  }
  return criteria;
}

Misses misses_of(const Goal& goal, const Design& design) {
  Misses misses{.has_failed = !objective_of(goal, design)};
  if (misses.has_failed) misses.bits = 1;
  for (std::size_t i = 0; i < goal.requirements.size(); ++i) {
    const Requirement& one = goal.requirements[i];
    const std::optional<double> figure = figure_in(design, one);
    if (figure && one.holds(*figure)) continue;
    misses.bits |= one.is_implied ? 1 : std::uint64_t{2} << i;
    if (!one.is_implied) misses.distance += figure ? one.distance(*figure) : 2;
  }
  return misses;
}

Sample sample_of(const Goal& goal, const Design& design) {
  Sample sample{std::vector(goal.requirements.size() + 1, kConstraintWithoutResult)};
  for (const RunView& run : design.runs) sample.runs.push_back(run.facts);
  const std::optional<Criteria> criteria = criteria_of(goal, design);
  sample.constraints.back().holds = criteria.has_value();
  for (std::size_t i = 0; criteria && i < goal.requirements.size(); ++i) {
    const Requirement& one = goal.requirements[i];
    const double mean = (*criteria)[i + 1];
    sample.constraints[i] = one.is_implied ? Constraint{one.holds(mean), one.is_upper_limit() ? -mean : mean}
                                           : Constraint::of(one.condition, design.observations(one.figure.metric));
  }
  return sample;
}

std::vector<WatchedFigure> watched_figures(const Goal& goal) {
  std::vector<WatchedFigure> figures;
  if (!goal.objective.path.empty()) figures.push_back({goal.objective.path});
  for (const Requirement& one : goal.requirements)
    if (!one.is_implied) figures.push_back({one.figure.path, one.condition});
  return figures;
}

std::vector<std::size_t> missed_requirements(const Goal& goal, const Criteria& criteria) {
  std::vector<std::size_t> missed;
  for (std::size_t i = 0; i < goal.requirements.size(); ++i)
    if (!goal.requirements[i].holds(criteria[i + 1])) missed.push_back(i);
  return missed;
}

Standing standing_of(const Goal& goal, const std::optional<Criteria>& criteria) {
  if (!criteria) return {};
  Standing standing{.tier = Standing::Tier::meets,
                    .objective = goal.direction == PlanGoal::least ? criteria->front() : -criteria->front()};
  for (const std::size_t missed : missed_requirements(goal, *criteria)) {
    standing.tier = Standing::Tier::misses;
    standing.distance += goal.requirements[missed].distance((*criteria)[missed + 1]);
  }
  return standing;
}

Standing standing_of(const Goal& goal, const Design& design) {
  return standing_of(goal, criteria_of(goal, design));
}

std::optional<std::size_t> best_design(const Goal& goal, std::span<const Design> designs) {
  std::optional<std::size_t> best;
  Standing of_best;
  for (std::size_t i = 0; i < designs.size(); ++i) {
    if (!designs[i].has_all_seeds) continue;
    if (const Standing standing = standing_of(goal, designs[i]); standing < of_best) {
      best = i;
      of_best = standing;
    }
  }
  return best;
}

}  // namespace stakemine::study
