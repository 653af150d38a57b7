// SPDX-License-Identifier: Apache-2.0
#include "study/judge/figure_estimate.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace stakemine::study {
namespace {

std::map<std::uint64_t, std::vector<Observation>> by_setting(std::span<const Observation> runs) {
  std::map<std::uint64_t, std::vector<Observation>> settings;
  for (const Observation& one : runs) settings[one.setting].push_back(one);
  return settings;
}

// Returns how much the jackknife adds to the linearised deviation of a run, as a multiple of that. The run's leverage
// is its share of the time for the rate, and its share of the work for the inverse of the rate. The smaller one is
// taken, because with equal times or equal work one of the two is a plain mean.
double jackknife_excess(double weight, double relative_value, double runs) {
  const double leverage = weight * std::min(1.0, relative_value);  // 1 for an average run
  return leverage > 1 && leverage < runs ? (leverage - 1) / (runs - leverage) : 0;
}

// A rate's interval is symmetric on a logarithmic scale, and so is the upper end of a loss's. If no run has lost much,
// the rule of three still allows 3 of n assignments to be lost (Hanley and Lippman-Hand 1983).
std::optional<statistics::Interval> interval_of_sample(const Estimator& estimator, std::span<const double> sample,
                                                       double assignments_at_risk) {
  std::optional<statistics::Interval> interval = statistics::student_interval(sample, estimator.range);
  if (!interval || (estimator.kind != FigureKind::rate && estimator.kind != FigureKind::loss)) return interval;
  const double middle = statistics::mean(sample);
  if (middle > 0) {
    const double factor = std::exp(statistics::student_interval(sample).value_or(*interval).high / middle - 1);
    interval->high = middle * factor;
    if (estimator.kind == FigureKind::rate) interval->low = middle / factor;
  }
  if (estimator.kind == FigureKind::loss && assignments_at_risk > 0)
    interval->high = std::max(interval->high, 3 / assignments_at_risk);
  interval->high = std::min(interval->high, std::max(middle, estimator.range.high));
  return interval;
}

bool is_clearly_positive(std::span<const double> sample) {
  const auto interval = statistics::student_interval(sample);
  return interval && interval->low > 0;
}

// Wilcoxon's rank-sum test for samples that do not overlap. By chance, one of (n + m choose n) orders puts all of the
// first above the second, so it needs four seeds on each side.
bool is_above_in_all_runs(const FigureEstimate& more, const FigureEstimate& less) {
  double orders = 1;
  for (std::size_t i = 1; i <= less.by_seed.size(); ++i)
    orders *= static_cast<double>(more.by_seed.size() + i) / static_cast<double>(i);
  const auto value = [](const auto& entry) { return entry.second; };
  const double least = std::ranges::min_element(more.by_seed, {}, value)->second;
  const double rival = std::ranges::max_element(less.by_seed, {}, value)->second;
  return 2 / orders <= 1 - statistics::kConfidence && least - rival > kLeastDifference * std::abs(least);
}

// Whether a single run lies beyond the other's 95 % prediction interval, on a logarithmic scale. Its own spread is
// unknown, so it must do that by a factor of two. A fault can put a run anywhere.
bool is_far_outside(const FigureEstimate& single, const FigureEstimate& several) {
  std::vector<double> logarithms;
  for (const auto& [seed, value] : several.by_seed) logarithms.push_back(std::log(value / single.value));
  const double mean = statistics::mean(logarithms);
  if (logarithms.size() < 3 || single.has_chance_faults || !std::isfinite(mean)) return false;
  const double error = statistics::student_interval(logarithms)->high - mean;
  return std::abs(mean) > std::log(2) + error * std::sqrt(static_cast<double>(logarithms.size() + 1));
}

}  // namespace

bool may_hide_rare_fault(std::span<const RunFacts> runs) {
  std::uint64_t in_all_runs = ~std::uint64_t{0};
  for (const RunFacts& run : runs) in_all_runs &= run.unobserved_faults.value_or(0);
  return in_all_runs != 0 && runs.size() < kSeedsWithoutLoss;
}

Estimator estimator_of(std::string_view path) {
  const experiment::FigureTraits traits = traits_of(path);
  return {traits.kind, range_of(traits.unit)};
}

double pooled_value(FigureKind kind, std::span<const Observation> runs) {
  // The sum of equal figures can be rounded, and their mean then lie on the wrong side of an equal limit.
  if (std::ranges::count(runs, runs.front().value, &Observation::value) == std::ssize(runs)) return runs.front().value;
  const std::vector<double> weights = weights_of(kind, runs);
  double sum = 0;
  for (std::size_t i = 0; i < runs.size(); ++i) sum += weights[i] * runs[i].value;
  return sum / static_cast<double>(runs.size());
}

std::vector<double> weights_of(FigureKind kind, std::span<const Observation> runs) {
  std::vector<double> weights(runs.size(), 1);
  if (kind != FigureKind::rate) return weights;
  std::map<std::uint64_t, double> total_s, counts;
  for (const Observation& one : runs) {
    total_s[one.setting] += one.run.time_s;
    ++counts[one.setting];
  }
  for (std::size_t i = 0; i < runs.size(); ++i)
    if (const std::uint64_t setting = runs[i].setting; total_s[setting] > 0)
      weights[i] = runs[i].run.time_s * counts[setting] / total_s[setting];
  return weights;
}

std::vector<double> linearised(FigureKind kind, std::span<const Observation> runs) {
  std::vector<double> values(runs.size());
  std::ranges::transform(runs, values.begin(), &Observation::value);
  if (kind != FigureKind::rate) return values;
  struct Pool {
    double rate = 0, runs = 0, added = 0;
  };
  std::map<std::uint64_t, Pool> pools;
  for (const auto& [setting, own] : by_setting(runs))
    pools[setting] = {pooled_value(kind, own), static_cast<double>(own.size())};
  const std::vector<double> weights = weights_of(kind, runs);
  for (std::size_t i = 0; i < runs.size(); ++i) {
    Pool& pool = pools[runs[i].setting];
    const double deviation = weights[i] * (values[i] - pool.rate);
    const double added = pool.rate > 0 ? deviation * jackknife_excess(weights[i], values[i] / pool.rate, pool.runs) : 0;
    values[i] = pool.rate + deviation + added;
    pool.added += added;
  }
  for (std::size_t i = 0; i < runs.size(); ++i)  // Their mean must stay the estimate.
    values[i] -= pools[runs[i].setting].added / pools[runs[i].setting].runs;
  return values;
}

FigureEstimate estimate_figure(const Estimator& estimator, std::span<const Observation> runs) {
  FigureEstimate found;
  if (runs.empty()) return found;
  const std::vector<double> values = linearised(estimator.kind, runs);
  std::map<std::uint64_t, std::vector<double>> of_seeds;
  std::map<std::uint64_t, std::vector<RunFacts>> of_settings;
  double at_risk = 0;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    of_seeds[runs[i].seed].push_back(values[i]);
    at_risk += runs[i].run.assignments_at_risk;
    found.has_random_draws = found.has_random_draws || runs[i].run.has_random_draws;
    found.has_chance_faults = found.has_chance_faults || runs[i].run.unobserved_faults;
    of_settings[runs[i].setting].push_back(runs[i].run);
  }
  std::vector<double> sample;  // Only the seeds are a sample, and the settings are not.
  for (const auto& [seed, own] : of_seeds) found.by_seed[seed] = sample.emplace_back(statistics::mean(own));
  found.value = statistics::mean(sample);
  found.interval = interval_of_sample(estimator, sample, at_risk);
  for (const auto& [setting, own] : of_settings)  // One seed is left to rests_on_one_seed().
    if (own.size() > 1 && may_hide_rare_fault(own)) found.may_hide_rare_fault = true;
  return found;
}

// Runs that depend little on their seed would prove differences of a single test row without the least difference.
// Ratios show a difference of positive values also if some are huge, which makes the interval of differences useless.
bool is_clearly_more(const FigureEstimate& more, const FigureEstimate& less) {
  const double least = kLeastDifference * std::abs(more.value);
  if (more.by_seed.empty() || less.by_seed.empty() || more.value - less.value <= least) return false;
  std::vector<double> differences, logarithms;
  for (const auto& [seed, value] : more.by_seed) {
    const auto other = less.by_seed.find(seed);
    if (other == less.by_seed.end()) continue;
    differences.push_back(value - other->second);
    if (value > 0 && other->second > 0) logarithms.push_back(std::log(value) - std::log(other->second));
  }
  if (is_above_in_all_runs(more, less)) return true;
  if (differences.empty() || statistics::mean(differences) <= least) return false;
  if (differences.size() == 1)
    return (!more.has_random_draws && !less.has_random_draws) || is_far_outside(more, less) ||
           is_far_outside(less, more);
  return is_clearly_positive(differences) ||
         (logarithms.size() == differences.size() && is_clearly_positive(logarithms));
}

}  // namespace stakemine::study
