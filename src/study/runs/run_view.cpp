// SPDX-License-Identifier: Apache-2.0
#include "study/runs/run_view.hpp"

#include "experiment/summary/key_figures.hpp"
#include "study/runs/scale_record.hpp"
#include "study/runs/search_trials.hpp"

#include <algorithm>
#include <cmath>

namespace stakemine::study {
namespace {

// A record ends with these values: the lost shares of regions, the useful flop and their rate, five further members of
// RunWork, the number of the regions' values, and a marker. The journals of 0.6.0 have another marker, and no flop.
constexpr double kWorkMark = -0x1.776f726cp+40;
constexpr double kMarkWithoutFlop = -0x1.776f726bp+40;
constexpr std::size_t kValuesOfWork = 7;  // the five members, the number and the marker
constexpr std::size_t kValuesOfFlop = 2;

// Returns how many values precede those of append_work(); the number of all values if the record has no valid work.
std::size_t values_before_work(std::span<const std::optional<double>> values) {
  if (values.empty()) return 0;
  const bool has_flop = values.back() == kWorkMark;
  const bool has_marker = has_flop || values.back() == kMarkWithoutFlop;
  if (!has_marker) return values.size();

  // Step back over the values whose number is fixed.
  const std::size_t fixed_count = kValuesOfWork + (has_flop ? kValuesOfFlop : 0);
  if (values.size() < fixed_count) return values.size();
  const std::size_t regions_end = values.size() - fixed_count;

  // Step back over the values of the regions. Their number stands before the marker.
  const double region_count = values[values.size() - 2].value_or(-1);
  const bool is_count_valid = region_count >= 0 && region_count <= static_cast<double>(regions_end);
  if (!is_count_valid) return values.size();
  return regions_end - static_cast<std::size_t>(region_count);
}

// Reads the values that append_work() has written; absent if the record has none.
std::optional<RunWork> work_in(std::span<const std::optional<double>> values,
                               std::span<const experiment::KeyFigure> key_figures) {
  const auto stored = values.subspan(values_before_work(values));
  if (stored.empty()) return std::nullopt;
  // Split the stored values into their three parts.
  const std::size_t flop_count = stored.back() == kWorkMark ? kValuesOfFlop : 0;
  const auto regional = stored.first(stored.size() - kValuesOfWork - flop_count);
  const auto flop = stored.subspan(regional.size(), flop_count);
  const auto members = stored.last(kValuesOfWork);
  // The fifth member holds `is_decided_by_start` in its lowest bit. Version 0.7.0 stored further flags above it.
  const double flags = members[4].value_or(0);
  return RunWork{.useful = members[0].value_or(0),
                 .assigned = members[1].value_or(0),
                 .rounds = members[2].value_or(0),
                 .lost_share = members[3].value_or(0),
                 .is_decided_by_start = std::fmod(flags, 2) == 1,
                 .lost_in_region = {regional.begin(), regional.end()},
                 .useful_flop = flop.empty() ? 0 : flop[0].value_or(0),
                 .useful_flop_rate = flop.empty() ? 0 : flop[1].value_or(0),
                 .lost_work_share = named_value(key_figures, "lost_work_share").value_or(0),
                 .missed_ratings = named_value(key_figures, experiment::kMissedRatingsPath).value_or(0)};
}

// Returns the number of metrics if none has this path.
std::size_t index_of_stored_metric(const std::vector<StoredMetric>& metrics, std::string_view path) {
  const auto found = std::ranges::find(metrics, path, &StoredMetric::path);
  return static_cast<std::size_t>(found - metrics.begin());
}

// Reads the facts of a run, and adds its time: that of a round times the rounds, or of one round if `work` is absent.
// \param run a TrialRecord or a RunView.
RunFacts facts_with_time(const auto& run, const std::optional<RunWork>& work) {
  RunFacts facts = facts_in(run.figures);
  const std::optional<double> round_s = named_value(run.key_figures, "round_s");
  const double rounds = work ? work->rounds : 1;
  if (round_s) facts.time_s = *round_s * rounds;
  return facts;
}

StoredJudgement judgement_of_sweep_run(const StoredValues& values, std::size_t metrics) {
  constexpr std::size_t kValuesOfJudgement = 4;
  if (values.size() < metrics + kValuesOfJudgement) {
    // The record has no judgement, as in the first two releases. Count the run as diverged if its first metric is NaN.
    const bool has_diverged = !values.empty() && std::isnan(values.front().value_or(0));
    return {has_diverged ? experiment::Outcome::diverged : experiment::Outcome::completed};
  }
  StoredJudgement judgement{.outcome = stored_outcome(values[metrics]),
                            .measure = stored_measure(values[metrics + 1]),
                            .value = values[metrics + 2],
                            .guess_accuracy = values[metrics + 3]};
  // Read the lost share and then the subjects, if any values lie between the four above and the work.
  const auto further = values.begin() + static_cast<std::ptrdiff_t>(metrics + kValuesOfJudgement);
  const auto end = values.begin() + static_cast<std::ptrdiff_t>(values_before_work(values));
  if (further < end) {
    judgement.lost_share = *further;
    judgement.subjects.assign(further + 1, end);
  }
  return judgement;
}

// Replaces the values of a record of Kind::plan by those of the metrics, and reads the others.
void decode_plan_run(RunView& run) {
  enum PlanValue : std::uint8_t { kPlanFigure, kPlanOutcome, kPlanLostShare, kPlanValues };
  StoredValues& values = run.values;
  values.resize(std::max<std::size_t>(kPlanValues, values.size()));  // Pad a short record with absent values.
  const std::optional<double> figure = values[kPlanFigure];
  const double lost_share = values[kPlanLostShare].value_or(0);
  run.judgement = {.outcome = stored_outcome(values[kPlanOutcome]), .lost_share = lost_share};
  values.erase(values.begin(), values.begin() + kPlanValues);
  run.work = work_in(values, run.key_figures);
  run.facts = facts_with_time(run, run.work);

  // Drop the work from the end, and put the first metric in front. That leaves the study's metrics and the ending.
  values.resize(values_before_work(values));
  values.insert(values.begin(), figure);

  // Read the ending, which follows the study's metrics.
  constexpr std::size_t kAddedMetrics = 2;  // kStopFigure and "lost_share"
  constexpr std::size_t kValuesOfEnding = 3;
  const std::size_t ending_begin = run.metrics->size() - kAddedMetrics;
  values.resize(ending_begin + kValuesOfEnding);  // Older journals lack some of its values.
  const bool misses_stop = values[ending_begin] == 1.0;
  run.rounds_if_cut_off = values[ending_begin + 1].value_or(0);
  run.has_stop = values[ending_begin + 2] == 1.0;

  // Replace the ending by the two added metrics.
  const double stop_reached = misses_stop ? 0.0 : 1.0;
  values.resize(ending_begin);
  values.insert(values.end(), {stop_reached, lost_share});
}

}  // namespace

std::optional<double> RunView::figure(std::string_view path) const {
  const std::size_t index = index_of_stored_metric(*metrics, path);
  return index < values.size() ? values[index] : std::nullopt;
}

RecordLayout::RecordLayout(Kind kind, std::vector<std::string> paths, TraitsOf traits) : kind_(kind) {
  if (kind == Kind::plan) paths.insert(paths.end(), {kStopFigure, "lost_share"});
  auto metrics = std::make_shared<std::vector<StoredMetric>>();
  for (const std::string& path : paths) metrics->push_back({path, traits(path)});
  metrics_ = std::move(metrics);
}

std::size_t RecordLayout::index_of(std::string_view path) const {
  return index_of_stored_metric(*metrics_, path);
}

RunView RecordLayout::view(const TrialRecord& record, std::uint64_t seed) const {
  RunView run{.seed = seed,
              .failure = record.failure,
              .metrics = metrics_,
              .values = record.values,
              .key_figures = record.key_figures,
              .figures = record.figures,
              .notes = record.notes};
  // Read what only this kind of study stores.
  switch (kind_) {
    case Kind::plan:
      decode_plan_run(run);
      return run;
    case Kind::sweep:
      run.judgement = judgement_of_sweep_run(record.values, metrics_->size());
      break;
    case Kind::sizing:
      // Take the outcome off the end, so that the work comes last.
      if (run.values.empty()) break;
      run.judgement.outcome = stored_outcome(run.values.back());
      run.values.pop_back();
      break;
    case Kind::scale:
      run.values.clear();
      for (const StoredMetric& metric : *metrics_) run.values.push_back(scale_figure(record, metric.path));
      break;
  }
  run.work = work_in(run.values, run.key_figures);
  run.facts = facts_with_time(run, run.work);
  run.values.resize(metrics_->size());  // Keep only the metrics.
  return run;
}

RunFacts facts_of(const TrialRecord& record) {
  return facts_with_time(record, work_in(record.values, record.key_figures));
}

void append_work(const experiment::RunResult& result, std::span<const std::string> figures, StoredValues& values) {
  const experiment::Summary& summary = result.summary;
  // If the run has regions, begin with a value for each figure: the lost share of the region that it is about.
  const std::size_t region_values = summary.regions.empty() ? 0 : figures.size();
  for (const std::string& path : figures.first(region_values)) values.push_back(lost_in_region_of(path, summary));
  const RunWork work = work_of(summary);
  values.insert(values.end(), {work.useful_flop, work.useful_flop_rate});
  const double start_flag = is_decided_by_start(result) ? 1 : 0;
  // End with the number of the regions' values and a marker, by which a reader finds where the work begins.
  values.insert(values.end(), {work.useful, work.assigned, work.rounds, work.lost_share, start_flag,
                               static_cast<double>(region_values), kWorkMark});
}

void append_ending(const experiment::Summary& run, StoredValues& values) {
  const bool has_stop = run.stop_when.has_value();
  const bool misses_stop = has_stop && !run.stop_when->reached;
  const bool is_cut_off = !has_stop && run.failure.empty() && !experiment::has_all_rounds(run);
  values.emplace_back(misses_stop ? 1.0 : 0.0);
  values.emplace_back(is_cut_off ? static_cast<double>(run.rounds_configured) : 0.0);
  values.emplace_back(has_stop ? 1.0 : 0.0);
}

StoredValues with_outcome(RecordLayout::Kind kind, const experiment::Summary& run, StoredValues values) {
  const auto outcome = static_cast<double>(experiment::judge(run).outcome);
  if (kind == RecordLayout::Kind::plan) {
    values.insert(values.begin() + 1, {outcome, experiment::lost_share(run)});
  } else {
    values.emplace_back(outcome);
  }
  return values;
}

}  // namespace stakemine::study
