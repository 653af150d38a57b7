// SPDX-License-Identifier: Apache-2.0
#include "study/judge/figure_estimate.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace stakemine::study {
namespace {

std::map<std::uint64_t, std::vector<Observation>> by_setting(std::span<const Observation> runs) {
  std::map<std::uint64_t, std::vector<Observation>> settings;
  for (const Observation& run : runs) settings[run.setting].push_back(run);
  return settings;
}

// Returns the share by which the jackknife enlarges the deviation of a run from the pooled rate.
// \param weight the run's time over the mean time. \param relative_value its rate over the pooled rate.
double jackknife_excess(double weight, double relative_value, double runs) {
  // The leverage is the smaller of the run's relative time (weight) and its relative work (weight · relative_value).
  // It thus stays at most 1 if all runs have the same time or the same work, where no run dominates the estimate.
  const double leverage = weight * std::min(1.0, relative_value);
  const bool needs_correction = leverage > 1 && leverage < runs;  // At `runs`, the other runs have no weight at all.
  if (!needs_correction) return 0;
  // The jackknife multiplies the deviation by (runs − 1) / (runs − leverage). Return that factor less 1.
  return (leverage - 1) / (runs - leverage);
}

// Returns the 95 % interval of the sample's mean. It is Student's, with corrections for rates and losses.
// \param assignments_at_risk the number of assignments in all runs that a random fault could have struck.
std::optional<statistics::Interval> interval_of_sample(const Estimator& estimator, std::span<const double> sample,
                                                       double assignments_at_risk) {
  const bool is_rate = estimator.kind == FigureKind::rate;
  const bool is_loss = estimator.kind == FigureKind::loss;
  std::optional<statistics::Interval> interval = statistics::student_interval(sample, estimator.range);
  if (!interval) return interval;  // A single seed has no interval.
  if (!is_rate && !is_loss) return interval;

  // Use the interval of log(mean) by the delta method, which is mean · exp(± half width / mean). A rate takes both of
  // its ends, and a loss only the upper one.
  const double mean = statistics::mean(sample);
  if (mean > 0) {
    // Take the half width from an interval that the range has not clipped. It exists, since the clipped one does.
    const statistics::Interval unclipped = *statistics::student_interval(sample);
    const double relative_half_width = unclipped.high / mean - 1;
    const double factor = std::exp(relative_half_width);
    interval->high = mean * factor;
    if (is_rate) interval->low = mean / factor;
  }
  // Apply the rule of three: even if none of n assignments was lost, the true share may be 3 / n (Hanley and
  // Lippman-Hand 1983).
  if (is_loss && assignments_at_risk > 0) interval->high = std::max(interval->high, 3 / assignments_at_risk);
  // End the interval with the range of the figure, but not below the mean.
  const double ceiling = std::max(mean, estimator.range.high);
  interval->high = std::min(interval->high, ceiling);
  return interval;
}

bool is_clearly_positive(std::span<const double> sample) {
  const auto interval = statistics::student_interval(sample);
  return interval && interval->low > 0;
}

// Whether all n values of `more` lie above all m values of `less`, and the seeds are too many for that to be chance.
// This is Wilcoxon's rank-sum test for samples that do not overlap.
bool is_above_in_all_runs(const FigureEstimate& more, const FigureEstimate& less) {
  // Count the (n + m choose n) orders in which the two samples can interleave. Only one has all of `more` on top.
  double orders = 1;
  for (std::size_t i = 1; i <= less.by_seed.size(); ++i)
    orders *= static_cast<double>(more.by_seed.size() + i) / static_cast<double>(i);
  const double two_sided_p_value = 2 / orders;
  const bool has_enough_seeds = two_sided_p_value <= 1 - statistics::kConfidence;

  const auto value_of_seed = [](const auto& entry) { return entry.second; };
  const double lowest_of_more = std::ranges::min_element(more.by_seed, {}, value_of_seed)->second;
  const double highest_of_less = std::ranges::max_element(less.by_seed, {}, value_of_seed)->second;
  const double gap = lowest_of_more - highest_of_less;
  return has_enough_seeds && gap > kLeastDifference * std::abs(lowest_of_more);
}

// Whether a single run lies outside the 95 % prediction interval of several runs, on a logarithmic scale. It must miss
// the interval by a factor of two, because its own spread is unknown.
bool is_far_outside(const FigureEstimate& single, const FigureEstimate& several) {
  constexpr std::size_t kMinRuns = 3;
  std::vector<double> log_ratios;
  for (const auto& [seed, value] : several.by_seed) log_ratios.push_back(std::log(value / single.value));
  const double mean = statistics::mean(log_ratios);
  if (log_ratios.size() < kMinRuns || !std::isfinite(mean)) return false;
  if (single.has_chance_faults) return false;  // A fault can put a run anywhere.
  const double error_of_mean = statistics::student_interval(log_ratios)->high - mean;
  // A prediction interval from n runs is √(n + 1) times as wide as the confidence interval of their mean.
  const double error_of_prediction = error_of_mean * std::sqrt(static_cast<double>(log_ratios.size() + 1));
  return std::abs(mean) > std::log(2) + error_of_prediction;
}

}  // namespace

bool may_hide_rare_fault(std::span<const RunFacts> runs) {
  // Intersect the sets of faults that have not struck each run. Each fault has one bit.
  std::uint64_t unobserved_in_all_runs = ~std::uint64_t{0};
  for (const RunFacts& run : runs) unobserved_in_all_runs &= run.unobserved_faults.value_or(0);
  return unobserved_in_all_runs != 0 && runs.size() < kSeedsWithoutLoss;
}

Estimator estimator_of(std::string_view path) {
  const experiment::FigureTraits traits = traits_of(path);
  return {traits.kind, range_of(traits.unit)};
}

double pooled_value(FigureKind kind, std::span<const Observation> runs) {
  // Return equal values as they are. Their sum can be rounded, and their mean then lie on the wrong side of an equal
  // limit.
  const double first_value = runs.front().value;
  const bool are_all_equal = std::ranges::count(runs, first_value, &Observation::value) == std::ssize(runs);
  if (are_all_equal) return first_value;

  const std::vector<double> weights = weights_of(kind, runs);
  double sum = 0;
  for (std::size_t i = 0; i < runs.size(); ++i) sum += weights[i] * runs[i].value;
  return sum / static_cast<double>(runs.size());
}

std::vector<double> weights_of(FigureKind kind, std::span<const Observation> runs) {
  std::vector<double> weights(runs.size(), 1);
  if (kind != FigureKind::rate) return weights;

  // Weigh each run by its time, relative to the mean time in its setting.
  std::map<std::uint64_t, double> total_s;  // by setting
  std::map<std::uint64_t, double> counts;   // by setting
  for (const Observation& observation : runs) {
    total_s[observation.setting] += observation.run.time_s;
    ++counts[observation.setting];
  }
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const std::uint64_t setting = runs[i].setting;
    if (total_s[setting] > 0) weights[i] = runs[i].run.time_s * counts[setting] / total_s[setting];
  }
  return weights;
}

std::vector<double> linearised(FigureKind kind, std::span<const Observation> runs) {
  std::vector<double> values(runs.size());
  std::ranges::transform(runs, values.begin(), &Observation::value);
  if (kind != FigureKind::rate) return values;

  // Estimate the rate of each setting.
  struct Pool {
    double rate = 0;
    double runs = 0;
    double total_excess = 0;  // that the jackknife has added to its runs
  };
  std::map<std::uint64_t, Pool> pools;
  for (const auto& [setting, runs_of_setting] : by_setting(runs))
    pools[setting] = {.rate = pooled_value(kind, runs_of_setting), .runs = static_cast<double>(runs_of_setting.size())};

  // Replace each value by that rate plus the run's weighted deviation, which the jackknife enlarges.
  const std::vector<double> weights = weights_of(kind, runs);
  for (std::size_t i = 0; i < runs.size(); ++i) {
    Pool& pool = pools[runs[i].setting];
    const double deviation = weights[i] * (values[i] - pool.rate);
    double excess = 0;
    if (pool.rate > 0) excess = deviation * jackknife_excess(weights[i], values[i] / pool.rate, pool.runs);
    values[i] = pool.rate + deviation + excess;
    pool.total_excess += excess;
  }

  // Subtract the mean excess, because the mean of the values must stay the estimate.
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const Pool& pool = pools[runs[i].setting];
    values[i] -= pool.total_excess / pool.runs;
  }
  return values;
}

FigureEstimate estimate_figure(const Estimator& estimator, std::span<const Observation> runs) {
  FigureEstimate estimate;
  if (runs.empty()) return estimate;

  // Group the values by seed, and the facts by setting.
  const std::vector<double> values = linearised(estimator.kind, runs);
  std::map<std::uint64_t, std::vector<double>> values_by_seed;
  std::map<std::uint64_t, std::vector<RunFacts>> facts_by_setting;
  double assignments_at_risk = 0;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const RunFacts& facts = runs[i].run;
    values_by_seed[runs[i].seed].push_back(values[i]);
    facts_by_setting[runs[i].setting].push_back(facts);
    assignments_at_risk += facts.assignments_at_risk;
    if (facts.has_random_draws) estimate.has_random_draws = true;
    if (facts.unobserved_faults.has_value()) estimate.has_chance_faults = true;
  }

  // Average over the settings first, because only the seeds are a random sample.
  std::vector<double> sample;
  for (const auto& [seed, values_of_seed] : values_by_seed) {
    const double mean_of_seed = statistics::mean(values_of_seed);
    sample.push_back(mean_of_seed);
    estimate.by_seed[seed] = mean_of_seed;
  }
  estimate.value = statistics::mean(sample);
  estimate.interval = interval_of_sample(estimator, sample, assignments_at_risk);

  // Look for a rare fault in each setting with several runs. A single run is left to rests_on_one_seed().
  for (const auto& [setting, facts] : facts_by_setting)
    if (facts.size() > 1 && may_hide_rare_fault(facts)) estimate.may_hide_rare_fault = true;
  return estimate;
}

bool is_clearly_more(const FigureEstimate& more, const FigureEstimate& less) {
  if (more.by_seed.empty() || less.by_seed.empty()) return false;
  // Demand a minimum difference. Without it, runs that depend little on their seed would prove even a trivial one.
  const double min_difference = kLeastDifference * std::abs(more.value);
  if (more.value - less.value <= min_difference) return false;
  if (is_above_in_all_runs(more, less)) return true;

  // Pair the runs that have the same seed.
  std::vector<double> differences;
  std::vector<double> log_ratios;
  for (const auto& [seed, value] : more.by_seed) {
    const auto partner = less.by_seed.find(seed);
    if (partner == less.by_seed.end()) continue;
    const double other_value = partner->second;
    differences.push_back(value - other_value);
    if (value > 0 && other_value > 0) log_ratios.push_back(std::log(value) - std::log(other_value));
  }
  if (differences.empty() || statistics::mean(differences) <= min_difference) return false;

  // A single pair has no interval. It decides only without random draws, or if one run lies far from the other sample.
  if (differences.size() == 1) {
    const bool is_deterministic = !more.has_random_draws && !less.has_random_draws;
    // Either estimate may be the single run. is_far_outside() rejects the order in which `several` has too few runs.
    return is_deterministic || is_far_outside(more, less) || is_far_outside(less, more);
  }
  if (is_clearly_positive(differences)) return true;
  // Test the ratios too, because a few huge values can make the interval of the differences too wide.
  const bool are_all_positive = log_ratios.size() == differences.size();
  return are_all_positive && is_clearly_positive(log_ratios);
}

}  // namespace stakemine::study
