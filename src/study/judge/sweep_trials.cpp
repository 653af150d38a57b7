// SPDX-License-Identifier: Apache-2.0
#include "study/judge/sweep_trials.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace stakemine::study {
namespace {

// Easier data or a weaker guarantee give better figures, but they solve another problem.
bool is_circumstance(const std::vector<std::string>& path) {
  constexpr std::array<std::string_view, 7> kSections{"miners", "validators", "network",  "faults",
                                                      "rounds", "seed",       "stop_when"};
  constexpr std::array<std::string_view, 5> kFields{"task/data", "task/placement", "privacy/budget",
                                                    "privacy/noise_multiplier", "privacy/delta"};
  if (std::ranges::count(kSections, path.front()) > 0) return true;
  return path.size() > 1 && path.back() != "shards" && std::ranges::count(kFields, path[0] + "/" + path[1]) > 0;
}

// Whether an axis changes the amount of work, or the size of its data or results. The shards of "timing" only divide
// its batch, and so does an axis that changes both the number of shards and their length.
bool changes_size_of_job(const Sweep& sweep, const config::AxisPoint& point) {
  const auto changes = [&](std::initializer_list<std::string_view> keys) {
    return std::ranges::any_of(point.changes, [&](const config::Override& one) {
      return one.path.size() > 1 && one.path[0] == "task" && std::ranges::count(keys, one.path[1]) > 0;
    });
  };
  if (changes({"parameters", "number_size", "step_time", "step_work", "scaling", "result_size", "costs"})) return true;
  if (!changes({"shards", "shards_per_miner"})) return changes({"shard_time", "shard_work", "shard_size"});
  const config::Value* const task = sweep.base_document().find("task");
  const config::Value* const type = task != nullptr && task->is_object() ? task->find("type") : task;
  const bool divides_batch = type != nullptr && type->is_string() && type->string() == "timing";
  return !divides_batch && !changes({"shard_time", "shard_work"});
}

// The accuracy of a model that has diverged can be averaged, but its loss and its error would swamp all others.
bool can_be_averaged(std::optional<double> value, experiment::Outcome outcome, const experiment::FigureTraits& figure) {
  return value && std::isfinite(*value) &&
         (outcome != experiment::Outcome::diverged || std::isfinite(range_of(figure.unit).high));
}

ProblemSize problem_size_of_sweep(const Sweep& sweep, std::span<const TrialRecord> records) {
  std::vector<config::Axis> choices;
  for (const std::size_t axis : choice_axes(sweep)) choices.push_back(sweep.axes()[axis]);
  const bool adds_spares = adds_only_miners(varied_paths(sweep.axes())) &&
                           std::ranges::any_of(records, has_counted_quorum, &TrialRecord::figures);
  return choices.empty() && !adds_spares ? ProblemSize::varies : problem_size_of(choices);
}

}  // namespace

SweepTrials::SweepTrials(const Sweep& sweep, RecordLayout layout, std::span<const TrialRecord> records)
    : sweep_(&sweep),
      layout_(std::move(layout)),
      records_(records),
      path_(layout_.metrics().front().path),
      trials_(sweep.trial_count()) {
  const bool needs_auc = read_records();
  if (needs_auc) path_ = path_of(experiment::Measure::auc);
  traits_ = traits_of(path_);
  for (Trial& trial : trials_) {
    const std::optional<double> value = needs_auc ? trial.judgement.value : trial.first_metric;
    if (can_be_averaged(value, trial.judgement.outcome, traits_)) trial.value = value;
    trial.is_failed |= trial.has_record && (!is_usable_outcome(trial.judgement.outcome) || (needs_target() && !value));
  }
  if (path_ == "useful_rate" || path_ == "useful_shards") compare_flop();
  std::vector<JudgedFigure> figures{{path_}};
  if (gains_from_missed_ratings(figures) && std::ranges::any_of(records, has_ratings, &TrialRecord::key_figures))
    compare_work(kMeasureOfRatings);
  if (!traits_.is_flattered()) return;
  if (layout_.place_of(kStopFigure) < layout_.metrics().size()) figures.push_back({kStopFigure});
  for (const WorkMeasure& measure : implied_measures(figures, problem_size_of_sweep(sweep, records)))
    compare_work(measure);
}

bool SweepTrials::read_records() {
  const std::optional<double> target = sweep_->sweep_config().target;
  bool has_judgement = false, guess_does_well = true;
  for (std::uint64_t row = 0; row < records_.size(); ++row) {
    Trial& trial = trials_[records_[row].trial];
    trial.has_record = true;
    trial.row = row;
    trial.judgement.outcome = experiment::Outcome::cut_short;
    const RunView view = run(row);
    if (!view.failure.empty()) continue;
    trial.judgement = view.judgement;
    trial.first_metric = view.figure(path_);
    trial.work = view.work;
    trial.facts = view.facts;
    trial.is_failed = view.figure(kStopFigure) == 0.0;
    has_judgement = true;
    guess_does_well = guess_does_well && trial.judgement.measure == experiment::Measure::auc &&
                      (path_ == "test_accuracy" || (needs_target() && target <= trial.judgement.guess_accuracy));
  }
  return has_judgement && guess_does_well;
}

void SweepTrials::compare_flop() {
  std::vector<RunWork> runs, cells(sweep_->cell_count());
  for (const TrialRecord& record : records_) {
    const RunWork& work = runs.emplace_back(trials_[record.trial].work.value_or(RunWork{}));
    cells[record.trial / repetitions()].useful += work.useful;
    cells[record.trial / repetitions()].useful_flop += work.useful_flop;
  }
  // The flop of a step follow from its `step_time`, although a faster machine does the same work.
  const auto is_step_time = [](const config::Axis& axis) {
    return std::ranges::any_of(axis.points.front().changes,
                               [](const config::Override& one) { return one.path.back() == "step_time"; });
  };
  if (!have_different_shards(cells) || std::ranges::any_of(sweep_->axes(), is_step_time)) return;
  const bool is_rate = path_ == "useful_rate";
  path_ = is_rate ? "useful_flop_rate" : "useful_flop";
  for (Trial& trial : trials_)
    if (trial.value) trial.value = is_rate ? runs[trial.row].useful_flop_rate : runs[trial.row].useful_flop;
}

// Compares each cell with those under the same circumstances; without choices, with all.
void SweepTrials::compare_work(const WorkMeasure& measure) {
  const std::vector<std::size_t> choices = choice_axes(*sweep_);
  const auto first_of = [&](std::uint64_t cell) {
    return choices.empty() ? 0 : cell - cell_on_axes(*sweep_, cell, choices);
  };
  std::vector<double> means(sweep_->cell_count()), runs(means), most(means);
  for (const TrialRecord& record : records_) {
    const Trial& one = trials_[record.trial];
    if (one.is_failed && !one.loses_too_much) continue;
    means[record.trial / repetitions()] += one.work ? measure.of(*one.work) : 1 - one.judgement.lost_share.value_or(0);
    ++runs[record.trial / repetitions()];
  }
  for (std::uint64_t cell = 0; cell < means.size(); ++cell) {
    means[cell] /= std::max(1.0, runs[cell]);
    most[first_of(cell)] = std::max(most[first_of(cell)], means[cell]);
  }
  for (const TrialRecord& record : records_) {
    Trial& one = trials_[record.trial];
    if (one.is_failed) continue;
    const std::uint64_t cell = record.trial / repetitions();
    one.shortfall = shortfall_of(means[cell], most[first_of(cell)]);
    one.is_failed = one.loses_too_much = one.shortfall > kToleratedShortfall;
  }
}

bool is_usable_outcome(experiment::Outcome outcome) {
  experiment::Judgement judgement;
  judgement.outcome = outcome;
  return judgement.is_usable();
}

void FailedRuns::add(const SweepTrials::Trial& trial) {
  if (trial.has_record) ++runs;
  lost_sum += trial.judgement.lost_share.value_or(0);
  if (!trial.is_failed) return;
  ++failed;
  if (trial.loses_too_much) {
    ++lossy;
    shortfall_sum += trial.shortfall;
    return;
  }
  has_model = has_model || trial.judgement.measure != experiment::Measure::time;
  ++by_outcome[trial.judgement.outcome];
}

FailedRuns failed_runs_of(const SweepTrials& judged, std::uint64_t cell) {
  FailedRuns failures;
  for (std::uint64_t repetition = 0; repetition < judged.repetitions(); ++repetition)
    failures.add(judged.trial(cell, repetition));
  return failures;
}

std::vector<std::size_t> choice_axes(const Sweep& sweep) {
  std::vector<std::size_t> choices;
  for (std::size_t axis = 0; axis < sweep.axes().size(); ++axis) {
    const std::vector<config::AxisPoint>& points = sweep.axes()[axis].points;
    if (points.size() > 1 && !is_circumstance(points.front().changes.front().path) &&
        !changes_size_of_job(sweep, points.front()))
      choices.push_back(axis);
  }
  return choices;
}

std::uint64_t cell_on_axes(const Sweep& sweep, std::uint64_t cell, const std::vector<std::size_t>& axes) {
  std::uint64_t first = 0, stride = 1;
  for (std::size_t axis = sweep.axes().size(); axis-- > 0;) {
    const std::uint64_t count = sweep.axes()[axis].points.size();
    if (std::ranges::count(axes, axis) > 0) first += cell / stride % count * stride;
    stride *= count;
  }
  return first;
}

}  // namespace stakemine::study
