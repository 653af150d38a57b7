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

double smallest_harm(const experiment::FigureTraits& figure, double lower_mean, RivalKind kind) {
  const bool is_share = range_of(figure.unit).high == 1;
  if (kind == RivalKind::unchanged) return is_share ? 0.01 : 0.05 * lower_mean;
  return is_share ? 0.05 : 0.1 * lower_mean;
}

bool are_apart(std::span<const double> high, std::span<const double> low) {
  if (std::ranges::min(high) > std::ranges::max(low)) return true;
  const std::optional<statistics::Interval> above = statistics::student_interval(high);
  const std::optional<statistics::Interval> below = statistics::student_interval(low);
  return above && below && above->low > below->high;
}

bool are_apart_in_pairs(std::span<const double> high, std::span<const double> low) {
  if (high.size() != low.size()) return false;
  std::vector<double> differences(high.size());
  std::ranges::transform(high, low, differences.begin(), std::minus{});
  if (std::ranges::min(differences) > 0) return true;
  const std::optional<statistics::Interval> interval = statistics::student_interval(differences);
  return interval && interval->low > 0;
}

bool is_clear_harm(std::string_view path, std::span<const double> own, std::span<const double> rival, RivalKind kind) {
  if (own.empty() || rival.empty()) return false;
  const experiment::FigureTraits figure = experiment::traits_of(path);
  const bool is_higher_better = figure.better == experiment::Better::higher;
  const std::span<const double> high = is_higher_better ? rival : own;
  const std::span<const double> low = is_higher_better ? own : rival;
  const double lower_mean = statistics::mean(low);
  const bool is_large = statistics::mean(high) - lower_mean > smallest_harm(figure, lower_mean, kind);
  if (!is_large) return false;
  return are_apart(high, low) || (kind == RivalKind::unchanged && are_apart_in_pairs(high, low));
}

}  // namespace

std::vector<Harm> harms_of(const FiguresOfRuns& own, const FiguresOfRuns& rival, RivalKind kind) {
  std::vector<Harm> harms;
  for (const char* const path : experiment::kKeyPaths) {
    const std::vector<double> after = values_in_runs(own, path);
    const std::vector<double> before = values_in_runs(rival, path);
    if (is_clear_harm(path, after, before, kind))
      harms.push_back({path, {statistics::mean(before), statistics::mean(after)}});
  }
  return harms;
}

std::vector<HarmAgainstRival> largest_harms(const FiguresOfRuns& own, std::span<const FiguresOfRuns> rivals) {
  std::vector<HarmAgainstRival> all;
  for (std::size_t rival = 0; rival < rivals.size(); ++rival)
    for (Harm& harm : harms_of(own, rivals[rival], RivalKind::other)) all.push_back({std::move(harm), rival});
  const auto column_of = [](const HarmAgainstRival& found) {
    return std::ranges::find(experiment::kKeyPaths, found.harm.figure);
  };
  std::ranges::stable_sort(all, {}, [&](const HarmAgainstRival& found) {
    return std::pair{column_of(found), -std::abs(found.harm.mean.after - found.harm.mean.before)};
  });
  const auto smaller = std::ranges::unique(all, {}, column_of);
  all.erase(smaller.begin(), smaller.end());
  return all;
}

}  // namespace stakemine::study
