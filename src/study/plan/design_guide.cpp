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
// The figures of a network have kinks, which a smooth model does not expect.
constexpr double kDoubt = 1.5;
// Beyond this distance from the mean, the plain formulas underflow, and those for the tails are exact enough.
constexpr double kFarTail = -6;

double log_normal_density(double z) {
  return -z * z / 2 - std::log(2 * std::numbers::pi) / 2;
}

double log_chance_below(double limit, const Surrogate::Prediction& predicted) {
  const double z = (limit - predicted.mean) / (kDoubt * predicted.deviation);
  return z < kFarTail ? log_normal_density(z) - std::log(-z) : std::log(std::erfc(-z / std::numbers::sqrt2) / 2);
}

double log_expected_gain(double best, const Surrogate::Prediction& predicted) {
  const double deviation = kDoubt * predicted.deviation, z = (best - predicted.mean) / deviation;
  if (z < kFarTail) return std::log(deviation) + log_normal_density(z) - 2 * std::log(-z);
  return std::log(deviation * (z * std::erfc(-z / std::numbers::sqrt2) / 2 + std::exp(log_normal_density(z))));
}

std::vector<bool> unordered_axes(const DesignSpace& space) {
  std::vector<bool> flags;
  for (const SearchAxis& axis : space.axes()) flags.push_back(axis.is_unordered());
  return flags;
}

// The scale turns from linear to logarithmic at a quarter of the limit, or else of the smallest figure that is not 0.
double unit_of_scale(double limit, std::span<const Criteria> all, std::size_t criterion) {
  constexpr double kShare = 0.25, kLeastUnit = 1e-100;
  double unit = std::abs(limit);
  for (const Criteria& criteria : all)
    if (const double size = std::abs(criteria[criterion]); limit == 0 && size > 0 && (unit == 0 || size < unit))
      unit = size;
  return unit > 0 ? std::max(kLeastUnit, kShare * unit) : 1;
}

}  // namespace

SeedCorrection::SeedCorrection(const Goal& goal, std::span<const Design> designs) : goal_(goal) {
  constexpr std::size_t kFewestPairs = 3;
  constexpr double kUnknownDeviation = 0.1;
  std::vector<Criteria> all;
  std::vector<std::pair<Criteria, Criteria>> pairs;  // of the first seed, and of all seeds
  for (const Design& design : designs) {
    const std::optional<Criteria> criteria = criteria_of(goal, design);
    if (!criteria) continue;
    all.push_back(*criteria);
    if (design.runs.size() > 1)
      pairs.emplace_back(criteria_of(goal, Design{.runs = {design.runs.front()}}).value_or(*criteria), *criteria);
  }
  scales_.push_back({.unit = (goal.direction == PlanGoal::least ? 1 : -1) * unit_of_scale(0, all, 0)});
  for (const Requirement& requirement : goal.requirements)
    scales_.push_back({.unit = (requirement.is_upper_limit() ? 1 : -1) *
                               unit_of_scale(requirement.condition.limit, all, scales_.size())});
  const auto count = static_cast<double>(pairs.size());
  for (std::size_t i = 0; i < scales_.size(); ++i) {
    double squares = 0;
    for (const auto& [first, mean] : pairs) scales_[i].offset += (scaled(i, mean[i]) - scaled(i, first[i])) / count;
    for (const auto& [first, mean] : pairs)
      squares += std::pow(scaled(i, mean[i]) - scaled(i, first[i]) - scales_[i].offset, 2);
    scales_[i].deviation = pairs.size() < kFewestPairs ? kUnknownDeviation : std::sqrt(squares / (count - 1));
    // The designs that have all seeds are often similar, so their shift from the first seed may overstate that of
    // others.
    scales_[i].deviation = std::max(scales_[i].deviation, scales_[i].offset / 2);
  }
}

double SeedCorrection::scaled(std::size_t criterion, double value) const {
  return std::asinh(value / scales_[criterion].unit);
}

std::optional<Criteria> SeedCorrection::estimate(const Design& design, double deviations) const {
  std::optional<Criteria> criteria = criteria_of(goal_, design);
  if (!criteria || design.has_all_seeds) return criteria;
  for (std::size_t i = 0; i < scales_.size(); ++i) {
    double& value = (*criteria)[i];
    if (const double shift = scales_[i].offset - deviations * scales_[i].deviation; shift != 0)
      value = scales_[i].unit * std::sinh(scaled(i, value) + shift);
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
  std::vector<Surrogate::Position> all, with_result;
  std::vector<double> failed;
  for (std::size_t i = 0; i < designs.size(); ++i) {
    std::optional<Criteria> criteria = correction.estimate(designs[i]);
    all.push_back(space_->positions(points[i]));
    failed.push_back(criteria ? -1 : 1);
    if (!criteria) continue;
    for (std::size_t k = 0; k < criteria->size(); ++k) (*criteria)[k] = correction.scaled(k, (*criteria)[k]);
    with_result.push_back(all.back());
    known_.push_back({points[i], std::move(*criteria)});
  }
  has_failures_ = known_.size() < designs.size();
  if (known_.empty()) return;
  if (has_failures_) failures_.fit(std::move(all), std::move(failed));
  for (std::size_t k = 0; k < models_.size(); ++k) {
    std::vector<double> values;
    values.reserve(known_.size());
    for (const Known& one : known_) values.push_back(one.scaled[k]);
    models_[k].fit(with_result, std::move(values));
  }
}

DesignGuide::Target DesignGuide::target_of(const Goal& goal) const {
  constexpr std::size_t kLeaders = 5;
  // A figure that equals its limit in many designs, as a lost share does under a quorum, must count as safe.
  constexpr double kSlack = 1e-3;
  Target target;
  for (std::size_t i = 0; correction_ && i < goal.requirements.size(); ++i)
    target.limits.push_back(correction_->scaled(i + 1, goal.requirements[i].condition.limit));
  std::vector<std::tuple<double, double, std::size_t>> ranking;
  for (const Known& one : known_) {
    double excess = 0;
    for (std::size_t i = 0; i < target.limits.size(); ++i)
      excess += std::max(0.0, one.scaled[i + 1] - target.limits[i]);
    ranking.emplace_back(excess, one.scaled.front(), ranking.size());
  }
  std::ranges::sort(ranking);
  ranking.resize(std::min(ranking.size(), kLeaders));
  for (const auto& leader : ranking) target.leaders.push_back(known_[std::get<2>(leader)].point);
  if (!ranking.empty() && std::get<0>(ranking.front()) == 0) target.best = std::get<1>(ranking.front());
  for (double& limit : target.limits) limit += kSlack;
  return target;
}

// The expected gain is a product with probabilities, so it can only fall. The loop ends once it is below `to_beat`.
double DesignGuide::log_promise(const Target& target, const DesignPoint& point, double to_beat) const {
  if (known_.empty()) return 0;
  const Surrogate::Position position = space_->positions(point);
  double promise = target.best ? log_expected_gain(*target.best, models_.front().predict(position)) : 0;
  for (std::size_t i = 0; i < target.limits.size() && promise > to_beat; ++i)
    promise += log_chance_below(target.limits[i], models_[i + 1].predict(position));
  if (has_failures_ && promise > to_beat) promise += log_chance_below(0, failures_.predict(position));
  return promise;
}

// The models now treat their prediction as an observation, so that the next proposals lie elsewhere.
void DesignGuide::assume(const DesignPoint& point) {
  taken_.insert(point);
  if (known_.empty()) return;
  const Surrogate::Position position = space_->positions(point);
  Known expected{.point = point, .scaled = {}};
  for (Surrogate& model : models_) {
    expected.scaled.push_back(model.predict(position).mean);
    model.assume(position);
  }
  if (!has_failures_ || failures_.predict(position).mean < 0) known_.push_back(std::move(expected));
}

// The candidates are points all over the space and variations of the best designs, and then variations of the best
// candidates.
std::optional<DesignGuide::Proposal> DesignGuide::propose(const Goal& goal) {
  constexpr std::size_t kFirstCandidates = 100, kLaterCandidates = 50, kGenerations = 3, kKept = 5;
  const Target target = target_of(goal);
  std::vector<std::pair<double, DesignPoint>> best;  // descending
  std::set<DesignPoint> seen;
  const auto consider = [&](const DesignPoint& point) {
    if (taken_.contains(point) || !seen.insert(point).second) return;
    const double to_beat = best.size() < kKept ? kNoPromise : best.back().first;
    const double promise = log_promise(target, point, to_beat);
    if (!(promise > to_beat)) return;
    best.emplace(std::ranges::find_if(best, [&](const auto& other) { return other.first < promise; }), promise, point);
    if (best.size() > kKept) best.pop_back();
  };
  for (std::size_t i = 0; i < kFirstCandidates; ++i) {
    consider(space_->next_point());
    if (!target.leaders.empty()) consider(space_->next_variation(target.leaders[i % target.leaders.size()]));
  }
  if (best.empty()) return std::nullopt;
  for (std::size_t i = 0; i < kGenerations * kLaterCandidates; ++i)
    consider(space_->next_variation(best[i % best.size()].second));
  assume(best.front().second);
  return Proposal{.point = best.front().second, .promise = std::exp(best.front().first)};
}

}  // namespace stakemine::study
