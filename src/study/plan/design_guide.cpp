// SPDX-License-Identifier: Apache-2.0
#include "study/plan/design_guide.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <numbers>
#include <tuple>
#include <utility>

namespace stakemine::study {
namespace {

constexpr double kNoPromise = -std::numeric_limits<double>::infinity();
// Lies halfway between the labels that the model of the failures learns: −1 for a result, and 1 for a failure.
constexpr double kFailureLabelThreshold = 0;
// Each predicted deviation is enlarged by this factor, because the figures of a network have kinks, which a smooth
// model does not expect.
constexpr double kDeviationInflation = 1.5;
// Below this z-score, the plain formulas underflow, and those for the tails are exact enough.
constexpr double kFarTail = -6;

double log_normal_density(double z) {
  return -z * z / 2 - std::log(2 * std::numbers::pi) / 2;
}

// The logarithm of the probability that the figure is below the limit: log Φ(z).
double log_chance_below(double limit, const Surrogate::Prediction& predicted) {
  const double deviation = kDeviationInflation * predicted.deviation;
  const double z = (limit - predicted.mean) / deviation;
  if (z < kFarTail) return log_normal_density(z) - std::log(-z);  // Φ(z) ≈ φ(z) / −z
  const double chance = std::erfc(-z / std::numbers::sqrt2) / 2;
  return std::log(chance);
}

// The logarithm of the expected improvement on `best`, which is σ · (z · Φ(z) + φ(z)).
double log_expected_gain(double best, const Surrogate::Prediction& predicted) {
  const double deviation = kDeviationInflation * predicted.deviation;
  const double z = (best - predicted.mean) / deviation;
  if (z < kFarTail) return std::log(deviation) + log_normal_density(z) - 2 * std::log(-z);  // ≈ σ · φ(z) / z²
  const double z_times_chance = z * std::erfc(-z / std::numbers::sqrt2) / 2;
  const double density = std::exp(log_normal_density(z));
  return std::log(deviation * (z_times_chance + density));
}

std::vector<bool> unordered_axes(const DesignSpace& space) {
  std::vector<bool> flags;
  for (const SearchAxis& axis : space.axes()) flags.push_back(axis.is_unordered());
  return flags;
}

// The smallest absolute value of a criterion that is not 0; 0 if there is none.
double smallest_nonzero_criterion(std::span<const Criteria> all, std::size_t criterion) {
  double smallest = 0;
  for (const Criteria& criteria : all) {
    const double size = std::abs(criteria[criterion]);
    if (size > 0 && (smallest == 0 || size < smallest)) smallest = size;
  }
  return smallest;
}

// Returns the figure at which the scale turns from linear to logarithmic: a quarter of the limit. If the limit is 0, it
// is a quarter of the smallest figure that is not 0.
double unit_of_scale(double limit, std::span<const Criteria> all, std::size_t criterion) {
  constexpr double kShare = 0.25;
  constexpr double kMinUnit = 1e-100;
  const double reference = limit == 0 ? smallest_nonzero_criterion(all, criterion) : std::abs(limit);
  return reference > 0 ? std::max(kMinUnit, kShare * reference) : 1;
}

}  // namespace

SeedCorrection::SeedCorrection(const Goal& goal, std::span<const Design> designs) : goal_(goal) {
  // Collect the criteria of all designs with a result. For those with several seeds, also pair the criteria
  // of the first seed with those of all seeds.
  std::vector<Criteria> all;
  std::vector<SeedPair> pairs;
  for (const Design& design : designs) {
    const std::optional<Criteria> criteria = criteria_of(goal, design);
    if (!criteria) continue;
    all.push_back(*criteria);
    if (design.runs.size() <= 1) continue;
    const Design with_first_seed{.runs = {design.runs.front()}};
    pairs.emplace_back(criteria_of(goal, with_first_seed).value_or(*criteria), *criteria);
  }

  // Choose a scale for the objective, which has no limit, and then for each requirement.
  constexpr double kNoLimit = 0;
  constexpr std::size_t kObjectiveCriterion = 0;
  const double objective_sign = goal.direction == PlanGoal::least ? 1 : -1;
  scales_.push_back({.unit = objective_sign * unit_of_scale(kNoLimit, all, kObjectiveCriterion)});
  for (const Requirement& requirement : goal.requirements) {
    const std::size_t criterion = scales_.size();
    const double sign = requirement.is_upper_limit() ? 1 : -1;
    scales_.push_back({.unit = sign * unit_of_scale(requirement.condition.limit, all, criterion)});
  }

  for (std::size_t criterion = 0; criterion < scales_.size(); ++criterion) fit_shift(criterion, pairs);
}

void SeedCorrection::fit_shift(std::size_t criterion, std::span<const SeedPair> pairs) {
  constexpr std::size_t kMinPairs = 3;
  constexpr double kUnknownDeviation = 0.1;
  const auto shift_of = [&](const SeedPair& pair) {
    const auto& [of_first_seed, of_all_seeds] = pair;
    return scaled(criterion, of_all_seeds[criterion]) - scaled(criterion, of_first_seed[criterion]);
  };
  // The offset is the mean of the shifts, and the deviation is their sample standard deviation.
  Scale& scale = scales_[criterion];
  const auto count = static_cast<double>(pairs.size());
  for (const SeedPair& pair : pairs) scale.offset += shift_of(pair) / count;

  double squares = 0;
  for (const SeedPair& pair : pairs) squares += std::pow(shift_of(pair) - scale.offset, 2);
  const double deviation = pairs.size() < kMinPairs ? kUnknownDeviation : std::sqrt(squares / (count - 1));
  // Let the deviation be at least half the offset, because the offset itself is uncertain. It comes from the designs
  // that have all seeds, which are often alike, and may be too large for other designs.
  scale.deviation = std::max(deviation, scale.offset / 2);
}

double SeedCorrection::scaled(std::size_t criterion, double value) const {
  return std::asinh(value / scales_[criterion].unit);
}

std::optional<Criteria> SeedCorrection::estimate(const Design& design, double deviations) const {
  std::optional<Criteria> criteria = criteria_of(goal_, design);
  if (!criteria || design.has_all_seeds) return criteria;
  for (std::size_t i = 0; i < scales_.size(); ++i) {
    const Scale& scale = scales_[i];
    const double shift = scale.offset - deviations * scale.deviation;
    if (shift == 0) continue;
    // Shift the figure on its scale, and map it back.
    double& value = (*criteria)[i];
    value = scale.unit * std::sinh(scaled(i, value) + shift);
  }
  return criteria;
}

DesignGuide::DesignGuide(const Goal& goal, DesignSpace& space)
    : goal_(goal),
      space_(&space),
      models_(1 + goal.requirements.size(), Surrogate{unordered_axes(space)}),
      failures_(unordered_axes(space)) {}

void DesignGuide::learn(std::span<const DesignPoint> points, std::span<const Design> designs) {
  const SeedCorrection& correction = correction_.emplace(goal_, designs);
  taken_ = {points.begin(), points.end()};
  known_.clear();

  // Collect the observations. A design without a result only tells where designs fail.
  std::vector<Surrogate::Position> all_positions;
  std::vector<double> failure_labels;                // [all_positions]
  std::vector<Surrogate::Position> known_positions;  // [known_]
  for (std::size_t i = 0; i < designs.size(); ++i) {
    std::optional<Criteria> criteria = correction.estimate(designs[i]);
    all_positions.push_back(space_->positions(points[i]));
    failure_labels.push_back(criteria ? -1 : 1);
    if (!criteria) continue;
    Criteria& figures = *criteria;
    for (std::size_t k = 0; k < figures.size(); ++k) figures[k] = correction.scaled(k, figures[k]);
    known_positions.push_back(all_positions.back());
    known_.push_back({.point = points[i], .scaled = std::move(figures)});
  }
  has_failures_ = known_.size() < designs.size();
  if (known_.empty()) return;

  // Fit the model of the failures, and that of each criterion.
  if (has_failures_) failures_.fit(std::move(all_positions), std::move(failure_labels));
  for (std::size_t k = 0; k < models_.size(); ++k) {
    std::vector<double> values;
    values.reserve(known_.size());
    for (const Known& known : known_) values.push_back(known.scaled[k]);
    models_[k].fit(known_positions, std::move(values));
  }
}

DesignGuide::Target DesignGuide::target_of(const Goal& goal) const {
  constexpr std::size_t kLeaders = 5;
  constexpr double kSlack = 1e-3;
  Target target;
  if (!correction_) return target;  // Nothing has been learnt yet.
  // Criterion 0 is the objective, so requirement i is criterion i + 1.
  for (std::size_t i = 0; i < goal.requirements.size(); ++i)
    target.limits.push_back(correction_->scaled(i + 1, goal.requirements[i].condition.limit));

  // Rank the known designs by their excess over the limits, and then by their objective.
  std::vector<std::tuple<double, double, std::size_t>> ranking;
  for (std::size_t index = 0; index < known_.size(); ++index) {
    const std::vector<double>& criteria = known_[index].scaled;
    double excess = 0;
    for (std::size_t i = 0; i < target.limits.size(); ++i) excess += std::max(0.0, criteria[i + 1] - target.limits[i]);
    ranking.emplace_back(excess, criteria.front(), index);
  }
  std::ranges::sort(ranking);
  ranking.resize(std::min(ranking.size(), kLeaders));
  for (const auto& [excess, objective, index] : ranking) {
    const bool is_first = target.leaders.empty();
    if (is_first && excess == 0) target.best = objective;
    target.leaders.push_back(known_[index].point);
  }

  // Loosen the limits slightly, so that a figure that equals its limit counts as safe. The lost share under a quorum
  // does so in many designs.
  for (double& limit : target.limits) limit += kSlack;
  return target;
}

double DesignGuide::log_promise(const Target& target, const DesignPoint& point, double to_beat) const {
  if (known_.empty()) return 0;  // Without a model, all points promise the same.
  const Surrogate::Position position = space_->positions(point);
  double promise = 0;  // a logarithm, so factors are added
  if (target.best) promise = log_expected_gain(*target.best, models_.front().predict(position));

  // Multiply the gain by the probability to meet each limit, and by that to have a result at all. Each factor can only
  // lower the promise, so the rest are skipped once it is down to `to_beat`.
  for (std::size_t i = 0; i < target.limits.size() && promise > to_beat; ++i)
    promise += log_chance_below(target.limits[i], models_[i + 1].predict(position));
  if (has_failures_ && promise > to_beat)
    promise += log_chance_below(kFailureLabelThreshold, failures_.predict(position));
  return promise;
}

void DesignGuide::assume(const DesignPoint& point) {
  taken_.insert(point);
  if (known_.empty()) return;
  const Surrogate::Position position = space_->positions(point);
  Known expected{.point = point, .scaled = {}};
  for (Surrogate& model : models_) {
    expected.scaled.push_back(model.predict(position).mean);
    model.assume(position);
  }
  const bool expects_result = !has_failures_ || failures_.predict(position).mean < kFailureLabelThreshold;
  if (expects_result) known_.push_back(std::move(expected));
}

std::optional<DesignGuide::Proposal> DesignGuide::propose(const Goal& goal) {
  constexpr std::size_t kFirstCandidates = 100;
  constexpr std::size_t kLaterCandidates = 150;
  constexpr std::size_t kKept = 5;
  struct RatedPoint {
    double log_promise = 0;
    DesignPoint point;
  };
  const Target target = target_of(goal);
  std::vector<RatedPoint> shortlist;  // the most promising candidates, the best first
  std::set<DesignPoint> seen;

  // Puts a new point on the shortlist if there is room, or if it beats the last one there.
  const auto consider = [&](const DesignPoint& point) {
    if (taken_.contains(point) || seen.contains(point)) return;
    seen.insert(point);
    const double to_beat = shortlist.size() < kKept ? kNoPromise : shortlist.back().log_promise;
    const double promise = log_promise(target, point, to_beat);
    const bool is_better = promise > to_beat;  // false for NaN
    if (!is_better) return;
    const auto is_worse = [&](const RatedPoint& other) { return other.log_promise < promise; };
    const auto first_worse = std::ranges::find_if(shortlist, is_worse);
    shortlist.insert(first_worse, {promise, point});
    if (shortlist.size() > kKept) shortlist.pop_back();
  };

  // Consider points all over the space, and variations of the best designs.
  for (std::size_t i = 0; i < kFirstCandidates; ++i) {
    consider(space_->next_point());
    if (target.leaders.empty()) continue;
    const DesignPoint& leader = target.leaders[i % target.leaders.size()];
    consider(space_->next_variation(leader));
  }
  if (shortlist.empty()) return std::nullopt;

  // Consider variations of the best candidates.
  for (std::size_t i = 0; i < kLaterCandidates; ++i) {
    const DesignPoint& parent = shortlist[i % shortlist.size()].point;
    consider(space_->next_variation(parent));
  }

  const RatedPoint& best = shortlist.front();
  assume(best.point);
  return Proposal{.point = best.point, .promise = std::exp(best.log_promise)};
}

}  // namespace stakemine::study
