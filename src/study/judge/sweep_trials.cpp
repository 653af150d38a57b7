// SPDX-License-Identifier: Apache-2.0
#include "study/judge/sweep_trials.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace stakemine::study {
namespace {

// Whether the field with this path describes the circumstances of a network, and is no choice of its designer. The data
// and the privacy count too: easier data or a weaker guarantee give better figures, but they solve another problem.
bool is_circumstance(const std::vector<std::string>& path) {
  constexpr std::array<std::string_view, 7> kSections{"miners", "validators", "network",  "faults",
                                                      "rounds", "seed",       "stop_when"};
  constexpr std::array<std::string_view, 6> kFields{"task/data",      "task/placement",           "task/arrivals",
                                                    "privacy/budget", "privacy/noise_multiplier", "privacy/delta"};
  if (std::ranges::count(kSections, path.front()) > 0) return true;
  // A number of shards is no circumstance, even within one of kFields.
  if (path.size() < 2 || path.back() == "shards") return false;
  const std::string field = path[0] + "/" + path[1];
  return std::ranges::count(kFields, field) > 0;
}

// Whether the config of the sweep has the task "timing", written as a name or as the type of an object.
bool has_timing_task_as_base(const Sweep& sweep) {
  const config::Value* const task = sweep.base_document().find("task");
  if (task == nullptr) return false;
  const config::Value* const type = task->is_object() ? task->find("type") : task;
  return type != nullptr && type->is_string() && type->string() == "timing";
}

// Whether an axis changes the amount of work, or the size of its data or results.
bool changes_size_of_job(const Sweep& sweep, const config::AxisPoint& point) {
  const auto sets_any = [&](std::initializer_list<std::string_view> task_keys) {
    return std::ranges::any_of(point.changes, [&](const config::Override& change) {
      const bool is_in_task = change.path.size() > 1 && change.path[0] == "task";
      return is_in_task && std::ranges::count(task_keys, change.path[1]) > 0;
    });
  };
  if (sets_any({"parameters", "number_size", "step_time", "step_work", "scaling", "result_size", "costs"})) return true;
  if (sets_any({"reference_speed", "setup"})) return true;
  const bool sets_number_of_shards = sets_any({"shards", "shards_per_miner"});
  const bool sets_length_of_shards = sets_any({"shard_time", "shard_work"});
  if (!sets_number_of_shards) return sets_length_of_shards || sets_any({"shard_size"});
  // More shards make a larger job, with two exceptions. The task "timing" cuts a fixed batch into its shards. And an
  // axis that also sets the length of the shards is taken to cut the same job differently.
  const bool only_divides_job = has_timing_task_as_base(sweep) || sets_length_of_shards;
  return !only_divides_job;
}

// Whether the value of a run may enter a mean. After a divergence, only a bounded figure may: the accuracy of such a
// model can be averaged, but its loss and its error would swamp all others.
bool can_be_averaged(std::optional<double> value, experiment::Outcome outcome, const experiment::FigureTraits& figure) {
  if (!value || !std::isfinite(*value)) return false;
  if (outcome != experiment::Outcome::diverged) return true;
  return std::isfinite(range_of(figure.unit).high);
}

// Decides whether the cells whose work is compared differ in the size of their job.
ProblemSize problem_size_of_sweep(const Sweep& sweep, std::span<const TrialRecord> records) {
  std::vector<config::Axis> choices;
  for (const std::size_t axis : choice_axes(sweep)) choices.push_back(sweep.axes()[axis]);
  // If the quorum is a count, a round needs the same number of results, so further miners are only spares.
  const bool adds_spares = adds_only_miners(varied_paths(sweep.axes())) &&
                           std::ranges::any_of(records, has_counted_quorum, &TrialRecord::figures);
  // If no axis is a choice, all cells are compared. Their jobs may differ in size, unless they only add spares.
  if (choices.empty() && !adds_spares) return ProblemSize::varies;
  return problem_size_of(choices);
}

bool is_axis_of_step_time(const config::Axis& axis) {
  const auto sets_step_time = [](const config::Override& change) { return change.path.back() == "step_time"; };
  return std::ranges::any_of(axis.points.front().changes, sets_step_time);
}

// Returns the work that a trial has done. Older journals lack the work, so the share that was not lost stands in.
double measured_work_of_trial(const SweepTrials::Trial& trial, const WorkMeasure& measure) {
  if (trial.work) return measure.of(*trial.work);
  return 1 - trial.judgement.lost_share.value_or(0);
}

}  // namespace

SweepTrials::SweepTrials(const Sweep& sweep, StudyMetrics metrics, std::span<const TrialRecord> records)
    : sweep_(&sweep),
      metrics_(std::move(metrics)),
      records_(records),
      path_(metrics_.all().front().path),
      trials_(sweep.trial_count()) {
  // Choose the figure: the first metric, or the AUC if a constant answer does well by that metric.
  const bool needs_auc = read_records();
  if (needs_auc) path_ = path_of(experiment::Measure::auc);
  traits_ = traits_of(path_);

  // Give each trial its value, and mark those that have failed.
  for (Trial& trial : trials_) {
    if (!trial.has_record) continue;
    // If the AUC is needed, it is the value by which each run was judged.
    const std::optional<double> value = needs_auc ? trial.judgement.value : trial.first_metric;
    if (can_be_averaged(value, trial.judgement.outcome, traits_)) trial.value = value;
    const bool misses_target = needs_target() && !value;
    if (!is_usable_outcome(trial.judgement.outcome) || misses_target) trial.is_failed = true;
  }

  const bool counts_useful_shards = path_ == "useful_rate" || path_ == "useful_shards";
  if (counts_useful_shards) use_flop_if_shards_differ();
  fail_cells_that_skip_work();
}

bool SweepTrials::read_records() {
  const std::optional<double> target = sweep_->sweep_config().target;
  bool has_judgement = false;
  bool guess_does_well = true;  // in all runs that have a judgement
  for (std::uint64_t row = 0; row < records_.size(); ++row) {
    Trial& trial = trials_[records_[row].trial];
    trial.has_record = true;
    trial.row = row;
    const RunView view = run(row);
    if (!view.failure.empty()) {
      trial.judgement.outcome = experiment::Outcome::cut_short;
      continue;
    }
    trial.judgement = view.judgement;
    trial.first_metric = view.metric(path_);
    trial.work = view.work;
    trial.facts = view.facts;
    trial.is_failed = view.metric(kStopFigure) == 0.0;  // The run has not reached its "stop_when".
    has_judgement = true;

    // Test whether a constant answer (a guess) does well in this run. The run itself must be judged by its AUC. The
    // metric must be the accuracy, or the time or bytes to a target accuracy that a guess reaches.
    const bool is_judged_by_auc = trial.judgement.measure == experiment::Measure::auc;
    const bool guess_reaches_target = needs_target() && target <= trial.judgement.guess_accuracy;
    const bool rewards_guess = path_ == "test_accuracy" || guess_reaches_target;
    if (!is_judged_by_auc || !rewards_guess) guess_does_well = false;
  }
  return has_judgement && guess_does_well;
}

void SweepTrials::use_flop_if_shards_differ() {
  std::vector<RunWork> work_by_row;
  std::vector<RunWork> work_by_cell(sweep_->cell_count());
  for (const TrialRecord& record : records_) {
    work_by_row.push_back(trials_[record.trial].work.value_or(RunWork{}));
    const RunWork& work = work_by_row.back();
    RunWork& sum = work_by_cell[record.trial / repetitions()];
    sum.useful += work.useful;
    sum.useful_flop += work.useful_flop;
  }
  if (!have_different_shards(work_by_cell)) return;
  // Keep counting shards if an axis sets `step_time`. The flop of a step follow from that time, although a faster
  // machine does the same work.
  if (std::ranges::any_of(sweep_->axes(), is_axis_of_step_time)) return;

  const bool is_rate = path_ == "useful_rate";
  path_ = is_rate ? "useful_flop_rate" : "useful_flop";
  for (Trial& trial : trials_) {
    if (!trial.value) continue;
    const RunWork& work = work_by_row[trial.row];
    trial.value = is_rate ? work.useful_flop_rate : work.useful_flop;
  }
}

void SweepTrials::fail_cells_that_skip_work() {
  // Compare the share of the work that was rated in time, if a cell could gain by not waiting for its ratings.
  std::vector<JudgedFigure> figures{{path_}};
  const bool compares_ratings =
      gains_from_missed_ratings(figures) && std::ranges::any_of(records_, has_ratings, &TrialRecord::key_figures);
  if (compares_ratings) fail_cells_with_little_work(kMeasureOfRatings);

  // Compare the useful work too, if losing work can improve the figure.
  if (!traits_.is_flattered()) return;
  // Tell implied_measures() if the runs must reach a "stop_when". A total then shows the lost work by itself.
  const bool has_stop_metric = metrics_.index_of(kStopFigure) < metrics_.all().size();
  if (has_stop_metric) figures.push_back({kStopFigure});
  const ProblemSize size = problem_size_of_sweep(*sweep_, records_);
  for (const WorkMeasure& measure : implied_measures(figures, size)) fail_cells_with_little_work(measure);
}

void SweepTrials::fail_cells_with_little_work(const WorkMeasure& measure) {
  // Compare each cell with those under the same circumstances, or with all if no axis is a choice. The first cell of
  // such a group stands for the group.
  const std::vector<std::size_t> choices = choice_axes(*sweep_);
  const auto group_of = [&](std::uint64_t cell) -> std::uint64_t {
    if (choices.empty()) return 0;
    return cell - cell_on_axes(*sweep_, cell, choices);
  };

  // Average the work of each cell, without the runs that have failed for another reason than too little work.
  const std::uint64_t cell_count = sweep_->cell_count();
  std::vector<double> mean_work(cell_count);
  std::vector<double> runs(cell_count);
  for (const TrialRecord& record : records_) {
    const Trial& trial = trials_[record.trial];
    if (trial.is_failed && !trial.loses_too_much) continue;
    const std::uint64_t cell = record.trial / repetitions();
    mean_work[cell] += measured_work_of_trial(trial, measure);
    ++runs[cell];
  }
  for (std::uint64_t cell = 0; cell < cell_count; ++cell) mean_work[cell] /= std::max(1.0, runs[cell]);

  // Fail the trials of each cell that falls too far short of the best cell in its group.
  std::vector<double> most_work_of_group(cell_count);
  for (std::uint64_t cell = 0; cell < cell_count; ++cell) {
    double& most_work = most_work_of_group[group_of(cell)];
    most_work = std::max(most_work, mean_work[cell]);
  }

  for (const TrialRecord& record : records_) {
    Trial& trial = trials_[record.trial];
    if (trial.is_failed) continue;
    const std::uint64_t cell = record.trial / repetitions();
    trial.shortfall = shortfall_of(mean_work[cell], most_work_of_group[group_of(cell)]);
    trial.loses_too_much = experiment::is_excessive_loss(trial.shortfall);
    trial.is_failed = trial.loses_too_much;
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
  if (trial.judgement.measure != experiment::Measure::time) has_model = true;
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
    if (points.size() <= 1) continue;
    const config::AxisPoint& point = points.front();
    const bool is_choice = !is_circumstance(point.changes.front().path) && !changes_size_of_job(sweep, point);
    if (is_choice) choices.push_back(axis);
  }
  return choices;
}

std::uint64_t cell_on_axes(const Sweep& sweep, std::uint64_t cell, const std::vector<std::size_t>& axes) {
  // The number of a cell has one digit for each axis, and the last axis changes fastest. Keep the digits of `axes`.
  std::uint64_t first_cell = 0;
  std::uint64_t stride = 1;
  for (std::size_t axis = sweep.axes().size(); axis-- > 0;) {
    const std::uint64_t points = sweep.axes()[axis].points.size();
    const bool is_kept = std::ranges::count(axes, axis) > 0;
    if (is_kept) {
      const std::uint64_t digit = cell / stride % points;
      first_cell += digit * stride;
    }
    stride *= points;
  }
  return first_cell;
}

}  // namespace stakemine::study
