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
constexpr double kWorkMark = -0x1.776f726cp+40, kMarkWithoutFlop = -0x1.776f726bp+40;
constexpr std::size_t kValuesOfWork = 7, kValuesOfFlop = 2;

std::size_t values_before_work(std::span<const std::optional<double>> values) {
  if (values.empty() || (values.back() != kWorkMark && values.back() != kMarkWithoutFlop)) return values.size();
  const std::size_t own = kValuesOfWork + (values.back() == kWorkMark ? kValuesOfFlop : 0);
  if (values.size() < own) return values.size();
  const std::size_t end = values.size() - own;
  const double regional = values[values.size() - 2].value_or(-1);
  return regional >= 0 && regional <= static_cast<double>(end) ? end - static_cast<std::size_t>(regional)
                                                               : values.size();
}

std::optional<RunWork> work_in(std::span<const std::optional<double>> values,
                               std::span<const experiment::KeyFigure> key_figures) {
  const auto all = values.subspan(values_before_work(values));
  if (all.empty()) return std::nullopt;
  const std::size_t of_flop = all.back() == kWorkMark ? kValuesOfFlop : 0;
  const auto own = all.last(kValuesOfWork), regional = all.first(all.size() - kValuesOfWork - of_flop);
  const auto flop = all.subspan(regional.size(), of_flop);
  return RunWork{.useful = own[0].value_or(0),
                 .assigned = own[1].value_or(0),
                 .rounds = own[2].value_or(0),
                 .lost_share = own[3].value_or(0),
                 .is_decided_by_start = std::fmod(own[4].value_or(0), 2) == 1,  // 0.7.0 has more flags there.
                 .lost_in_region = {regional.begin(), regional.end()},
                 .useful_flop = flop.empty() ? 0 : flop[0].value_or(0),
                 .useful_flop_rate = flop.empty() ? 0 : flop[1].value_or(0),
                 .lost_work_share = named_value(key_figures, "lost_work_share").value_or(0),
                 .missed_ratings = named_value(key_figures, experiment::kMissedRatingsPath).value_or(0)};
}

std::size_t place_among(const std::vector<StoredMetric>& metrics, std::string_view path) {
  return static_cast<std::size_t>(std::ranges::find(metrics, path, &StoredMetric::path) - metrics.begin());
}

// \param run a TrialRecord or a RunView.
RunFacts facts_with_time(const auto& run, const std::optional<RunWork>& work) {
  RunFacts facts = facts_in(run.figures);
  if (const auto round_s = named_value(run.key_figures, "round_s")) facts.time_s = *round_s * (work ? work->rounds : 1);
  return facts;
}

}  // namespace

std::optional<double> RunView::figure(std::string_view path) const {
  const std::size_t place = place_among(*metrics, path);
  return place < values.size() ? values[place] : std::nullopt;
}

RecordLayout::RecordLayout(Kind kind, std::vector<std::string> paths, TraitsOf traits) : kind_(kind) {
  if (kind == Kind::plan) paths.insert(paths.end(), {kStopFigure, "lost_share"});
  auto metrics = std::make_shared<std::vector<StoredMetric>>();
  for (const std::string& path : paths) metrics->push_back({path, traits(path)});
  metrics_ = std::move(metrics);
}

std::size_t RecordLayout::place_of(std::string_view path) const {
  return place_among(*metrics_, path);
}

RunView RecordLayout::view(const TrialRecord& record, std::uint64_t seed) const {
  RunView run{.seed = seed,
              .failure = record.failure,
              .metrics = metrics_,
              .values = record.values,
              .key_figures = record.key_figures,
              .figures = record.figures,
              .notes = record.notes};
  switch (kind_) {
    case Kind::plan:
      return view(plan_run_of(record), seed);
    case Kind::sweep:
      run.judgement = judgement_of_sweep_run(record.values, metrics_->size());
      break;
    case Kind::sizing:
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
  run.values.resize(metrics_->size());
  return run;
}

RunView RecordLayout::view(const PlanRun& run, std::uint64_t seed) const {
  RunView found{.seed = seed,
                .failure = run.failure,
                .metrics = metrics_,
                .values = run.further_figures,
                .judgement = {.outcome = run.outcome, .lost_share = run.lost_share},
                .work = work_in(run.further_figures, run.key_figures),
                .key_figures = run.key_figures,
                .figures = run.facts,
                .notes = run.notes};
  found.facts = facts_with_time(found, found.work);
  StoredValues& values = found.values;
  values.resize(values_before_work(values));
  values.insert(values.begin(), run.figure);
  const std::size_t conditions = metrics_->size() - 2;
  values.resize(conditions + 3);  // Older journals lack some of the three values of append_ending().
  const bool misses_stop = values[conditions] == 1.0;
  found.rounds_if_cut_off = values[conditions + 1].value_or(0);
  found.has_stop = values[conditions + 2] == 1.0;
  values.resize(conditions);
  values.insert(values.end(), {misses_stop ? 0.0 : 1.0, run.lost_share});
  return found;
}

RunFacts facts_of(const TrialRecord& record) {
  return facts_with_time(record, work_in(record.values, record.key_figures));
}

PlanRun plan_run_of(const TrialRecord& record) {
  enum PlanValue : std::uint8_t { kPlanFigure, kPlanOutcome, kPlanLostShare, kPlanValues };
  std::vector<std::optional<double>> values = record.values;
  values.resize(std::max<std::size_t>(kPlanValues, values.size()));
  return {.figure = values[kPlanFigure],
          .failure = record.failure,
          .outcome = stored_outcome(values[kPlanOutcome]),
          .lost_share = values[kPlanLostShare].value_or(0),
          .further_figures = {values.begin() + kPlanValues, values.end()},
          .key_figures = record.key_figures,
          .notes = record.notes,
          .facts = record.figures};
}

StoredJudgement judgement_of_sweep_run(const StoredValues& values, std::size_t metrics) {
  constexpr std::size_t kValuesOfJudgement = 4;
  if (values.size() < metrics + kValuesOfJudgement) {  // The first two releases stored only the metrics.
    const bool has_diverged = !values.empty() && std::isnan(values.front().value_or(0));
    return {has_diverged ? experiment::Outcome::diverged : experiment::Outcome::completed};
  }
  StoredJudgement judgement{.outcome = stored_outcome(values[metrics]),
                            .measure = stored_measure(values[metrics + 1]),
                            .value = values[metrics + 2],
                            .guess_accuracy = values[metrics + 3]};
  const auto further = values.begin() + static_cast<std::ptrdiff_t>(metrics + kValuesOfJudgement);
  const auto end = values.begin() + static_cast<std::ptrdiff_t>(values_before_work(values));
  if (further < end) {
    judgement.lost_share = *further;
    judgement.subjects.assign(further + 1, end);
  }
  return judgement;
}

void append_work(const experiment::RunResult& result, std::span<const std::string> figures, StoredValues& values) {
  const experiment::Summary& summary = result.summary;
  const std::size_t regional = summary.regions.empty() ? 0 : figures.size();
  for (const std::string& path : figures.first(regional)) values.push_back(lost_in_region_of(path, summary));
  const RunWork work = work_of(summary);
  values.insert(values.end(), {work.useful_flop, work.useful_flop_rate});
  values.insert(values.end(), {work.useful, work.assigned, work.rounds, work.lost_share,
                               is_decided_by_start(result) ? 1 : 0, static_cast<double>(regional), kWorkMark});
}

void append_ending(const experiment::Summary& run, StoredValues& values) {
  const bool is_cut_off = !run.stop_when && run.failure.empty() && !experiment::has_all_rounds(run);
  values.emplace_back(run.stop_when && !run.stop_when->reached ? 1.0 : 0.0);
  values.emplace_back(is_cut_off ? static_cast<double>(run.rounds_configured) : 0.0);
  values.emplace_back(run.stop_when ? 1.0 : 0.0);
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
