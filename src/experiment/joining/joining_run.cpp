// SPDX-License-Identifier: Apache-2.0
#include "experiment/joining/joining_run.hpp"

#include "stakemine/core/error.hpp"

#include "engine/workers.hpp"
#include "experiment/joining/joining_rows.hpp"
#include "experiment/joining/lone_trainings.hpp"
#include "experiment/summary/design_effect.hpp"
#include "statistics/paired_intervals.hpp"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <utility>

#include <fmt/core.h>

namespace stakemine::experiment {
namespace {

// A model on some test rows.
struct MeasuredRows {
  std::optional<double> figure{};
  std::vector<double> values{};  ///< as in TestedModel
  bool has_diverged = false;
};

// The three models on the same rows.
struct PairedRows {
  MeasuredRows alone{}, together{}, pooled{};
  bool has_events = false;              ///< whether there are two classes
  std::vector<std::uint32_t> labels{};  ///< 1 for the positive class; empty without events
  std::vector<std::size_t> ends{};      ///< of the rows of each miner, if they are those of several
  std::vector<std::uint32_t> groups{};  ///< empty if the data have none
};

std::optional<double> if_finite(std::optional<double> value) {
  return value && std::isfinite(*value) ? value : std::nullopt;
}

MeasuredRows measured_rows(TestedModel& tested, Measure measure) {
  const TestScores& scores = tested.scores;
  std::optional<double> figure = scores.loss;
  if (measure == Measure::auc) figure = scores.auc;
  if (measure == Measure::accuracy) figure = scores.accuracy;
  if (measure == Measure::rmse) figure = scores.rmse;
  return {tested.has_diverged ? std::nullopt : if_finite(figure), std::move(tested.values), tested.has_diverged};
}

std::optional<double> figure_of_values(std::span<const double> values, std::span<const std::uint32_t> labels,
                                       Measure measure) {
  const auto is_finite = [](double value) { return std::isfinite(value); };
  if (values.empty() || !std::ranges::all_of(values, is_finite)) return std::nullopt;
  if (measure != Measure::auc) {
    const double mean = statistics::mean(values);
    return if_finite(measure == Measure::rmse ? std::sqrt(mean) : mean);
  }
  Matrix outputs{values.size(), 2};
  for (std::size_t row = 0; row < values.size(); ++row) outputs.row(row)[1] = values[row];
  return learning::area_under_curve(std::as_const(outputs).view(), labels, 1);
}

ModelGain gain_over(const MeasuredRows& model, const MeasuredRows& other, std::span<const std::uint32_t> labels,
                    Measure measure) {
  if (!model.figure || !other.figure) return {};
  ModelGain gain{.value = *model.figure - *other.figure};
  std::optional<statistics::Interval> interval;
  if (measure == Measure::auc) {
    interval = statistics::paired_auc_interval(model.values, other.values, labels);
  } else if (measure == Measure::accuracy) {
    interval = statistics::paired_share_interval(model.values, other.values);
  } else {
    gain.value = *other.figure - *model.figure;
    interval = measure == Measure::rmse ? statistics::paired_root_interval(other.values, model.values)
                                        : statistics::paired_mean_interval(other.values, model.values);
    // With one step in a round, the pooled model differs from the network's only by rounding.
    const double rounding = 1e-12 * *other.figure;
    if (interval && interval->low >= -rounding && interval->high <= rounding) return {.value = 0, .low = 0, .high = 0};
  }
  if (interval && std::isfinite(interval->high - interval->low)) {
    gain.low = interval->low;
    gain.high = interval->high;
  }
  return gain;
}

// Widens an interval that takes the rows for independent. One group gives no interval.
void allow_for_groups(ModelGain& gain, const PairedRows& rows, const MeasuredRows& other, Measure measure) {
  if (rows.groups.empty() || !gain.value || !gain.low || !gain.high) return;
  if (std::ranges::min(rows.groups) == std::ranges::max(rows.groups)) {
    gain.low = gain.high = std::nullopt;
    return;
  }
  const auto terms = [&](const MeasuredRows& model) {
    return measure == Measure::auc ? influences_on_auc(model.values, rows.labels) : model.values;
  };
  std::vector<double> differences = terms(rows.together);
  std::ranges::transform(differences, terms(other), differences.begin(), std::minus<>{});
  const double factor = std::sqrt(design_effect(differences, rows.groups)), middle = *gain.value;
  const auto widened = [&](double end) {
    end = middle + factor * (end - middle);
    return measure == Measure::auc || measure == Measure::accuracy ? std::clamp(end, -1.0, 1.0) : end;
  };
  gain = {.value = middle, .low = widened(*gain.low), .high = widened(*gain.high)};
}

JoiningFigures joining_figures(const PairedRows& rows, Measure measure) {
  JoiningFigures figures{.test_rows = rows.together.values.size(),
                         .alone = rows.alone.figure,
                         .together = rows.together.figure,
                         .pooled = rows.pooled.figure,
                         .joining = gain_over(rows.together, rows.alone, rows.labels, measure),
                         .pooling = gain_over(rows.pooled, rows.together, rows.labels, measure)};
  allow_for_groups(figures.joining, rows, rows.alone, measure);
  allow_for_groups(figures.pooling, rows, rows.pooled, measure);
  if (rows.has_events) figures.events = static_cast<double>(std::ranges::count(rows.labels, 1U));
  return figures;
}

void append_paired(const PairedRows& part, PairedRows& all) {
  for (const auto model : {&PairedRows::alone, &PairedRows::together, &PairedRows::pooled}) {
    (all.*model).values.insert((all.*model).values.end(), (part.*model).values.begin(), (part.*model).values.end());
    (all.*model).has_diverged = (part.*model).has_diverged;
  }
  all.labels.insert(all.labels.end(), part.labels.begin(), part.labels.end());
  all.groups.insert(all.groups.end(), part.groups.begin(), part.groups.end());
  all.ends.push_back(all.together.values.size());
}

// One AUC over the scores of the miners' own models would reward them for telling the miners apart by their rates. So
// the gain compares only rows of the same miner.
void compare_within_miners(const PairedRows& all, JoiningFigures& figures) {
  const bool is_known = figures.alone && figures.together;
  figures.alone.reset();
  figures.joining = {};
  if (!is_known) return;
  const auto gain = statistics::grouped_auc_difference(all.together.values, all.alone.values, all.labels, all.ends);
  if (!gain) return;
  figures.alone = std::clamp(*figures.together - gain->value, 0.0, 1.0);
  figures.joining.value = gain->value;
  if (!gain->interval) return;
  figures.joining.low = gain->interval->low;
  figures.joining.high = gain->interval->high;
  allow_for_groups(figures.joining, all, all.alone, Measure::auc);
}

JoiningFigures figures_of_all(PairedRows all, Measure measure) {
  for (MeasuredRows* rows : {&all.alone, &all.together, &all.pooled})
    if (!rows->has_diverged) rows->figure = figure_of_values(rows->values, all.labels, measure);
  JoiningFigures figures = joining_figures(all, measure);
  if (measure == Measure::auc) compare_within_miners(all, figures);
  return figures;
}

// Clear gains come first, and clear losses last.
std::pair<int, double> order_of_gain(const JoiningFigures* figures) {
  const double gain = figures->joining.value.value_or(0);
  if (!figures->joining.is_clear()) return {0, -gain};
  return {gain > 0 ? -1 : 1, -gain};
}

void count_and_rank(const std::vector<MinerJoining>& miners, JoiningReport& report) {
  std::vector<const JoiningFigures*> ranked;
  for (const MinerJoining& miner : miners) {
    if (miner.figures.rows > 0) ranked.push_back(&miner.figures);
    const ModelGain& gain = miner.figures.joining;
    if (!gain.value) continue;
    ++report.compared;
    if (*gain.value == 0) continue;
    ++(*gain.value > 0 ? report.better : report.worse);
    if (gain.is_clear()) ++(*gain.value > 0 ? report.clearly_better : report.clearly_worse);
  }
  std::ranges::stable_sort(ranked, {}, order_of_gain);
  constexpr auto kEnd = static_cast<std::ptrdiff_t>(JoiningReport::kMostMiners / 2);
  if (ranked.size() > JoiningReport::kMostMiners) ranked.erase(ranked.begin() + kEnd, ranked.end() - kEnd);
  for (const JoiningFigures* figures : ranked) report.miners.push_back(*figures);
}

std::optional<std::uint32_t> event_class(const Summary& summary) {
  if (!summary.scores || summary.scores->positive.empty()) return std::nullopt;
  return summary.scores->classes.front().name == summary.scores->positive ? 0 : 1;
}

// A threshold gives up accuracy to find more events, and each model may choose its own. So a model that finds fewer
// would seem better by its accuracy.
Measure measure_of_joining(const Summary& summary, const Judgement& judgement) {
  const bool has_threshold = summary.scores && summary.scores->threshold && summary.scores->figures.auc;
  return has_threshold ? Measure::auc : judgement.measure;
}

std::string name_of_measure(Measure measure) {
  if (measure == Measure::auc) return "auc";
  if (measure == Measure::accuracy) return "accuracy";
  return measure == Measure::rmse ? "rmse" : "loss";
}

}  // namespace

bool compares_joining(const ExperimentConfig& config) {
  const auto* const options = config.task.options_as<learning::LearningTaskConfig>();
  return options != nullptr && options->compare.value_or(false);
}

void check_joining(const Network& network, const Ranks& ranks) {
  if (!compares_joining(network.config)) return;
  const auto refuse = [&](std::string_view problem) {
    throw UserError(fmt::format("{}: /task/compare: {}, or set \"compare\" to false", network.config.file, problem));
  };
  if (ranks.count() > 1) refuse("pooled training needs all rows in one process; run without several ranks");
  if (!network.task->test_rows()) refuse("the data have no test rows to compare the models on; set aside some");
}

void report_joining(const Network& network, RunResult& run, const SimulateOptions& options) {
  const ExperimentConfig& config = network.config;
  if (!compares_joining(config) || run.summary.interrupted || run.summary.rounds == 0) return;
  const auto& loaded = dynamic_cast<const tasks::LearningTask&>(*network.task);
  const learning::Dataset& data = *loaded.data();
  const tasks::LearningTask task =
      loaded.on_rows(loaded.data(), with_test_holders(data, loaded.partition(), config.seed));
  const Judgement judgement = judge(run.summary);
  const Measure measure = measure_of_joining(run.summary, judgement);
  LoneModels lone = train_alone_and_pooled({config, task, run.summary.rounds, measure}, options);
  tasks::FinalModel model = task.final_model(run.parameters, engine::block_runner(config.runtime.threads));
  std::vector<TestedModel> together = test_by_miner(task, model, measure);
  for (TestedModel& tested : together) tested.has_diverged = judgement.outcome == Outcome::diverged;

  JoiningReport report{.measure = name_of_measure(measure),
                       .column = config.task.options_as<learning::LearningTaskConfig>()->placement.make()->column()};
  const auto positive = event_class(run.summary);
  const auto test_rows = test_rows_by_miner(task.partition());
  MinerTable& miners = run.miners;
  miners.holders = std::move(model.holders);
  miners.joining.resize(miners.holders.size());
  PairedRows all{.has_events = positive.has_value()};
  for (std::size_t miner = 0; miner < miners.joining.size(); ++miner) {
    PairedRows paired{.alone = measured_rows(lone.alone[miner], measure),
                      .together = measured_rows(together[miner], measure),
                      .pooled = measured_rows(lone.pooled[miner], measure),
                      .has_events = all.has_events};
    if (positive)
      for (const std::uint32_t row : test_rows[miner])
        paired.labels.push_back(data.labels[data.train_count + row] == *positive ? 1 : 0);
    if (!data.groups.empty())
      for (const std::uint32_t row : test_rows[miner]) paired.groups.push_back(data.groups[data.train_count + row]);
    MinerJoining& joining = miners.joining[miner];
    joining = {lone.alone[miner].scores, lone.pooled[miner].scores, joining_figures(paired, measure)};
    const bool is_named = miner < miners.names.size() && !miners.names[miner].empty();
    joining.figures.name = is_named ? miners.names[miner] : fmt::format("miner {}", miner);
    joining.figures.rows = miners.holders[miner].rows;
    if (paired.alone.has_diverged) {
      report.diverged = report.diverged.value_or(0) + 1;
    } else if (!paired.alone.values.empty()) {
      append_paired(paired, all);
    }
  }
  report.all = figures_of_all(std::move(all), measure);
  report.all.rows = data.train_count;
  count_and_rank(miners.joining, report);
  run.summary.joining = std::move(report);
}

}  // namespace stakemine::experiment
