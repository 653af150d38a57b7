// SPDX-License-Identifier: Apache-2.0
#include "study/plan/goal.hpp"

#include "config/upper_limit.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

std::optional<std::size_t> best_that_meets(const Goal& goal, std::span<const Design> designs) {
  const std::optional<std::size_t> best = best_design(goal, designs);
  return best && standing_of(goal, designs[*best]).meets() ? best : std::nullopt;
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

DesignRun DesignRun::of(const TrialRecord& record, std::uint64_t seed) {
  DesignRun run{.seed = seed, .failure = record.failure, .values = record.values};
  run.key_figures = record.key_figures;
  run.notes = record.notes;
  run.figures = record.figures;
  return run;
}

bool DesignRun::has_worked() const {
  using enum experiment::Outcome;
  return failure.empty() && outcome != no_updates && outcome != diverged && outcome != cut_short;
}

std::vector<Observation> Design::observations(std::size_t metric) const {
  std::vector<Observation> found;
  for (const DesignRun& run : runs)
    if (metric < run.values.size() && run.values[metric])
      found.push_back({run.values[metric].value_or(0), run.seed, facts_of(run)});
  return found;
}

std::optional<double> Design::mean(std::size_t metric) const {
  const std::vector<Observation> found = observations(metric);
  const auto is_finite = [](const Observation& one) { return std::isfinite(one.value); };
  if (runs.empty() || std::ranges::count_if(found, is_finite) < std::ssize(runs)) return std::nullopt;
  return pooled_value(kind(metric), found);
}

FigureEstimate Design::estimate(std::size_t metric) const {
  return estimate_figure({.kind = kind(metric)}, observations(metric));
}

std::vector<FigureKind> poolings_of(const SweepConfig& sweep) {
  std::vector<FigureKind> poolings(sweep.metrics.size());
  std::ranges::transform(sweep.metrics, poolings.begin(),
                         [](const MetricConfig& one) { return traits_of(one.field).kind; });
  return poolings;
}

double Design::mean_work(const WorkMeasure& measure) const {
  double sum = 0;
  for (const DesignRun& run : runs) {
    const std::optional<RunWork> work = work_in(run.values);
    sum += work ? measure.of(*work) : 1 - run.lost_share;
  }
  return sum / static_cast<double>(runs.size());
}

void find_most_work(Goal& goal, std::span<const Design> designs) {
  for (const Requirement& requirement : goal.requirements)
    for (const Design& design : designs)
      if (requirement.work && design.has_all_seeds && criteria_of(goal, design))
        *requirement.most_work = std::max(*requirement.most_work, design.mean_work(*requirement.work));
}

std::optional<Criteria> criteria_of(const Goal& goal, const Design& design) {
  const std::optional<double> objective = design.mean(goal.objective.metric);
  if (!objective || !std::ranges::all_of(design.runs, &DesignRun::has_worked)) return std::nullopt;
  Criteria criteria{*objective};
  for (const Requirement& requirement : goal.requirements) {
    const std::optional<double> mean = requirement.work
                                           ? shortfall_of(design.mean_work(*requirement.work), *requirement.most_work)
                                           : design.mean(requirement.figure.metric);
    if (!mean) return std::nullopt;
    criteria.push_back(*mean);
  }
  return criteria;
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

std::vector<TradeOff> trade_offs_of(const Goal& goal, std::span<const Design> designs, const Criteria& chosen) {
  constexpr double kClose = 0.01;
  std::vector<TradeOff> trade_offs;
  // A figure of 0, such as no loss, has not been pushed to its limit.
  for (std::size_t i = 0; i < goal.requirements.size(); ++i)
    trade_offs.push_back({.binds = chosen[i + 1] != 0 && goal.requirements[i].distance(chosen[i + 1]) <= kClose,
                          .looser = best_that_meets(goal.loosened(i, kLimitStep), designs),
                          .tighter = best_that_meets(goal.loosened(i, -kLimitStep), designs)});
  for (const Design& design : designs) {
    const std::optional<Criteria> criteria = criteria_of(goal, design);
    if (!criteria || goal.gain(criteria->front(), chosen.front()) <= kClose) continue;
    if (const std::vector<std::size_t> missed = missed_requirements(goal, *criteria); missed.size() == 1)
      trade_offs[missed.front()].binds = true;
  }
  return trade_offs;
}

}  // namespace stakemine::study
