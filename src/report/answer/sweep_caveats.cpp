// SPDX-License-Identifier: Apache-2.0
#include "report/answer/sweep_caveats.hpp"

#include "stakemine/report/wording.hpp"

#include "report/answer/sweep_figures.hpp"
#include "report/answer/unfit_figures.hpp"
#include "study/goal.hpp"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <set>
#include <string_view>

namespace stakemine::report {
namespace {

// A single cell or a further metric speaks against a choice only if it is better by this share.
constexpr double kLeastException = 0.05;

double relative_gap(const Candidate& first, const Candidate& second) {
  return std::abs(first.mean - second.mean) / std::max(std::abs(first.mean), std::abs(second.mean));
}

// Under an axis of seeds, a single cell differs from the others by chance.
bool has_cells_to_compare(const study::Sweep& sweep, const AxisRanking& ranking) {
  const auto is_of_seeds = [](const config::Axis& axis) {
    return axis.points.front().changes.front().path.front() == "seed";
  };
  return sweep.axes().size() > ranking.axes.size() && std::ranges::none_of(sweep.axes(), is_of_seeds);
}

// The candidate with the means of another metric over the same runs. Returns nothing if a run lacks that metric.
std::optional<Candidate> by_other_metric(const SweepReport& report, Candidate one, std::size_t metric) {
  std::map<std::uint64_t, double> runs_of_seed;
  one.means.clear();
  one.mean = 0;
  for (const std::uint64_t row : one.rows) {
    const study::TrialRecord& record = report.result.records[row];
    const std::optional<double> value = metric < record.values.size() ? record.values[metric] : std::nullopt;
    if (!value || !std::isfinite(*value)) return std::nullopt;
    const std::uint64_t seed = report.sweep->trial(record.trial).seed;
    one.means[seed] += *value;
    ++runs_of_seed[seed];
    one.mean += *value;
  }
  for (auto& [seed, sum] : one.means) sum /= runs_of_seed[seed];
  one.mean /= static_cast<double>(one.rows.size());
  return one;
}

bool does_less_work(const SweepReport& report, const study::JudgedFigure& figure, const Candidate& one,
                    const Candidate& other) {
  const auto is_less = [&](const study::WorkMeasure& measure) {
    const auto work_of = [&](const Candidate& candidate) {
      study::Design design;
      for (const std::uint64_t row : candidate.rows)
        design.runs.push_back({.values = report.result.records[row].values, .lost_share = candidate.lost_share});
      return design.mean_work(measure);
    };
    return study::shortfall_of(work_of(one), work_of(other)) > study::kToleratedShortfall;
  };
  return std::ranges::any_of(study::implied_measures({&figure, 1}, study::problem_size_of(report.sweep->axes())),
                             is_less);
}

Clause price_in_metric(const SweepReport& report, const JudgedSweep& judged, const AxisRanking& ranking,
                       std::size_t metric) {
  const std::string path = figure_path_of(judged.sweep().sweep_config().metrics[metric]);
  const ResultFigure figure = figure_of(path);
  const Better better = figure.better;
  const std::optional<Candidate> chosen = by_other_metric(report, ranking.chosen(), metric);
  // A loss stands beside the figures already.
  if (!chosen || better == Better::neither || (path == "lost_share" && judged.gains_from_loss())) return {};
  std::optional<Candidate> best;
  for (const Candidate& option : ranking.ranked) {
    std::optional<Candidate> other = by_other_metric(report, option, metric);
    if (!other || !has_clear_lead(better, *other, *chosen)) continue;
    if (does_less_work(report, {path, metric}, *other, *chosen)) continue;
    if (!best || std::abs(other->mean - chosen->mean) > std::abs(best->mean - chosen->mean)) best = std::move(other);
  }
  // A small gap is ignored, unless the figure is a share such as an accuracy, where a few points matter.
  if (!best || (relative_gap(*best, *chosen) <= kLeastException && !std::isfinite(range_of(figure.unit).high)))
    return {};
  return say("By {}, `{}` is better: {}, compared with {} for `{}`.", metric_name(judged, metric), best->name,
             mean_of_metric(report, judged, *best, ranking.axes, metric),
             mean_of_metric(report, judged, *chosen, ranking.axes, metric), chosen->name);
}

// Describes the values of one axis at which runs fail. Empty if that takes too many words.
std::string failing_values(const config::Axis& axis, const std::set<std::size_t>& points) {
  constexpr std::size_t kMostNamed = 2;
  const auto has_number = [](const config::AxisPoint& point) {
    return !point.label.empty() && std::isdigit(static_cast<unsigned char>(point.label.front())) != 0;
  };
  std::vector<Clause> settings;
  for (const std::size_t point : points) settings.push_back(say("`{} = {}`", axis.name, axis.points[point].label));
  if (points.size() > 1 && *points.begin() > 0 && std::ranges::all_of(axis.points, has_number))
    return ", none before " + settings.front().text;
  return points.size() <= kMostNamed ? ", all with " + list_clauses(settings, "or").text : "";
}

Clause split_owners_sentence(const JudgedSweep& judged) {
  if (!counts_identities(judged.figure().path)) return {};
  const std::optional<AxisRanking> ranking = rank_choices(judged);
  if (!ranking) return {};
  for (const std::uint64_t first : first_cells_of(judged.sweep(), ranking->axes))
    if (const Clause words = split_owner_words(judged.sweep().config(first + ranking->chosen().cell)); !words.empty())
      return say("Nothing is recommended, because this metric {}", words);
  return {};
}

}  // namespace

Clause shut_out_sentence(const SweepReport& report, const AxisRanking& ranking) {
  const study::Sweep& sweep = *report.sweep;
  if (std::ranges::none_of(ranking.axes, [&](std::size_t axis) { return varies_admission(sweep.axes()[axis]); }))
    return {};
  for (const std::uint64_t row : ranking.chosen().rows) {
    const study::Trial trial = sweep.trial(report.result.records[row].trial);
    experiment::ExperimentConfig config = sweep.config(trial.cell);
    config.seed = trial.seed;
    if (Clause sentence = shut_out_sentence(config, ranking.chosen().name); !sentence.empty()) return sentence;
  }
  return {};
}

Clause unfit_metric_sentence(const SweepReport& report, const JudgedSweep& judged) {
  const std::string_view path = judged.figure().path;
  if (Clause sentence = unlike_models_sentence(judged.sweep(), path); !sentence.empty()) return sentence;
  if (path != "consensus/unpaid_honest_miners") return split_owners_sentence(judged);
  const std::optional<AxisRanking> ranking = rank_choices(judged);
  const Clause shut_out = ranking ? shut_out_sentence(report, *ranking) : Clause{};
  if (shut_out.empty()) return {};
  return say("Nothing is recommended, because this metric counts only unpaid miners that got work. {}", shut_out);
}

Clause exception_sentence(const SweepReport& report, const JudgedSweep& judged, const AxisRanking& ranking) {
  const study::Sweep& sweep = judged.sweep();
  if (!has_cells_to_compare(sweep, ranking)) return {};
  double largest = kLeastException;
  Clause sentence;
  for (const std::uint64_t first : first_cells_of(sweep, ranking.axes)) {
    const Candidate chosen = cell_candidate(judged, first + ranking.chosen().cell);
    for (const std::vector<Candidate>* options : {&ranking.ranked, &ranking.set_aside}) {
      for (const Candidate& option : *options) {
        const Candidate other = cell_candidate(judged, first + option.cell);
        if (other.failures.failed > 0 || !has_clear_lead(judged.figure().better, other, chosen)) continue;
        const double gap = relative_gap(other, chosen);
        if (gap <= largest) continue;
        largest = gap;
        sentence = say("But `{}` does better, with {}; `{}` has {} there.", other.name,
                       mean_of_candidate(report, judged, other, all_axes(sweep)), ranking.chosen().name,
                       mean_of_candidate(report, judged, chosen, all_axes(sweep)));
      }
    }
  }
  return sentence;
}

Clause price_sentence(const SweepReport& report, const JudgedSweep& judged, const AxisRanking& ranking) {
  if (Clause sentence = shut_out_sentence(report, ranking); !sentence.empty()) return sentence;
  // A sweep without a list of metrics has all numbers of the summary, and the user has chosen none of them.
  constexpr std::size_t kMostChosenMetrics = 10;
  const std::size_t metrics = std::min(judged.sweep().sweep_config().metrics.size(), report.result.measures.size());
  if (metrics > kMostChosenMetrics) return {};
  for (std::size_t metric = 1; metric < metrics; ++metric)
    if (Clause sentence = price_in_metric(report, judged, ranking, metric); !sentence.empty()) return sentence;
  return {};
}

std::string where_it_fails(const JudgedSweep& judged, const AxisRanking& ranking, const Candidate& candidate) {
  const study::Sweep& sweep = judged.sweep();
  if (!has_cells_to_compare(sweep, ranking)) return {};
  std::vector<std::set<std::size_t>> failing(sweep.axes().size());
  for (const std::uint64_t first : first_cells_of(sweep, ranking.axes)) {
    if (failed_runs_of(judged, first + candidate.cell).failed == 0) continue;
    const std::vector<std::size_t> points = sweep.points(first);
    for (std::size_t axis = 0; axis < points.size(); ++axis) failing[axis].insert(points[axis]);
  }
  double least_share = 1;  // The axis that confines the failures most explains them best.
  std::string words;
  for (std::size_t axis = 0; axis < failing.size(); ++axis) {
    const config::Axis& varied = sweep.axes()[axis];
    const double share = static_cast<double>(failing[axis].size()) / static_cast<double>(varied.points.size());
    if (std::ranges::count(ranking.axes, axis) > 0 || failing[axis].empty() || share >= least_share) continue;
    if (std::string values = failing_values(varied, failing[axis]); !values.empty()) {
      least_share = share;
      words = std::move(values);
    }
  }
  return words;
}

}  // namespace stakemine::report
