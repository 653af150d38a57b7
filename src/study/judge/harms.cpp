// SPDX-License-Identifier: Apache-2.0
#include "study/judge/harms.hpp"

#include "stakemine/statistics/statistics.hpp"

#include "experiment/figures/figures.hpp"
#include "experiment/summary/key_figures.hpp"
#include "study/runs/run_facts.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

std::vector<double> values_in_runs(const FiguresOfRuns& runs, std::string_view path) {
  std::vector<double> values;
  for (const std::span<const experiment::KeyFigure> run : runs)
    if (const std::optional<double> value = named_value(run, path)) values.push_back(*value);
  return values;
}

// Returns the difference of two means above which a figure counts as worse.
double smallest_harm(std::string_view path, double lower_mean, RivalKind kind) {
  constexpr double kToleratedSlashing = 0.002;
  const double tolerance_of_share = kind == RivalKind::unchanged ? 0.01 : 0.05;
  const double relative_tolerance = kind == RivalKind::unchanged ? 0.05 : 0.1;
  // Slashed stake adds up with every further round, so a much smaller share of it is a harm.
  if (path == experiment::kSlashedPath) return std::max(kToleratedSlashing, relative_tolerance * lower_mean);
  const bool is_share = range_of(experiment::traits_of(path).unit).high == 1;
  return is_share ? tolerance_of_share : relative_tolerance * lower_mean;
}

// Whether the first values lie above the second ones: all of them, or their 95 % interval.
bool are_apart(std::span<const double> high, std::span<const double> low) {
  if (std::ranges::min(high) > std::ranges::max(low)) return true;
  const std::optional<statistics::Interval> above = statistics::student_interval(high);
  const std::optional<statistics::Interval> below = statistics::student_interval(low);
  return above && below && above->low > below->high;
}

// Whether the differences of paired values are positive: all of them, or their 95 % interval.
bool are_apart_in_pairs(std::span<const double> high, std::span<const double> low) {
  if (high.size() != low.size()) return false;
  std::vector<double> differences(high.size());
  std::ranges::transform(high, low, differences.begin(), std::minus{});
  if (std::ranges::min(differences) > 0) return true;
  const std::optional<statistics::Interval> interval = statistics::student_interval(differences);
  return interval && interval->low > 0;
}

// Whether the design's values of a figure are worse than the rival's, by a large difference that is no chance.
bool is_clear_harm(std::string_view path, std::span<const double> design, std::span<const double> rival,
                   RivalKind kind) {
  if (design.empty() || rival.empty()) return false;
  if (path == experiment::kUtilisationPath) return false;  // Busy miners are no harm by themselves.
  // `high` is the side whose values are higher if there is a harm.
  const experiment::FigureTraits figure = experiment::traits_of(path);
  const bool is_higher_better = figure.better == experiment::Better::higher;
  const std::span<const double> high = is_higher_better ? rival : design;
  const std::span<const double> low = is_higher_better ? design : rival;
  const double lower_mean = statistics::mean(low);
  const bool is_large = statistics::mean(high) - lower_mean > smallest_harm(path, lower_mean, kind);
  if (!is_large) return false;
  const bool has_same_seeds = kind == RivalKind::unchanged;
  return are_apart(high, low) || (has_same_seeds && are_apart_in_pairs(high, low));
}

}  // namespace

std::vector<Harm> harms_of(const FiguresOfRuns& design, const FiguresOfRuns& rival, RivalKind kind) {
  std::vector<Harm> harms;
  for (const char* const path : experiment::kKeyPaths) {
    const std::vector<double> after = values_in_runs(design, path);
    const std::vector<double> before = values_in_runs(rival, path);
    if (is_clear_harm(path, after, before, kind))
      harms.push_back({.figure = path, .mean = {.before = statistics::mean(before), .after = statistics::mean(after)}});
  }
  return harms;
}

std::vector<HarmAgainstRival> largest_harms(const FiguresOfRuns& design, std::span<const FiguresOfRuns> rivals) {
  std::vector<HarmAgainstRival> all;
  for (std::size_t rival = 0; rival < rivals.size(); ++rival) {
    for (Harm& harm : harms_of(design, rivals[rival], RivalKind::other)) all.push_back({std::move(harm), rival});
  }

  // Sort the harms in the order of the key figures, with the largest of each figure first, and keep only that one.
  const auto column_of = [](const HarmAgainstRival& found) {
    return std::ranges::find(experiment::kKeyPaths, found.harm.figure);
  };
  const auto sort_key = [&](const HarmAgainstRival& found) {
    const double difference = std::abs(found.harm.mean.after - found.harm.mean.before);
    return std::pair{column_of(found), -difference};
  };
  std::ranges::stable_sort(all, {}, sort_key);
  const auto smaller = std::ranges::unique(all, {}, column_of);
  all.erase(smaller.begin(), smaller.end());
  return all;
}

}  // namespace stakemine::study
