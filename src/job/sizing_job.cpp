// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/sizing_job.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/report/run_directory.hpp"

#include "engine/thread_limits.hpp"
#include "experiment/config/data_audience.hpp"
#include "job/own_figures.hpp"
#include "job/plan_steps.hpp"
#include "job/study_memory.hpp"
#include "job/work_metric_names.hpp"
#include "report/answer/goal.hpp"
#include "report/answer/verdicts.hpp"
#include "report/results/sizing_report.hpp"
#include "report/results/stored_base.hpp"
#include "report/text/result_text.hpp"
#include "tasks/own/started_work.hpp"

#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

study::SweepConfig with_a_goal(study::SweepConfig sweep) {
  if (!sweep.has_goal())
    throw UserError(fmt::format(
        R"({}: has neither "least" nor "most"; add a figure, such as "least": "cost/per_round")", sweep.file));
  return sweep;
}

SizingOptions with_added_figures(SizingOptions how, const study::SweepConfig& sweep) {
  how.figures = figures_of_study(std::move(how.figures), sweep);
  return how;
}

Metrics metrics_of_goal(const study::Sweep& sweep) {
  check_goal(sweep);
  return Metrics{sweep.sweep_config()};
}

// Returns false if the run was stopped.
bool keep_chosen_run(const DesignStudy& designs, const std::filesystem::path& folder, const SizingOptions& how,
                     const StudyJobOptions& options, const std::stop_token& stop) {
  const char* const name = designs.is_met() ? "meets" : "fails";
  remove_run_directory(folder / (designs.is_met() ? "fails" : "meets"));
  if (!designs.chosen) {
    remove_run_directory(folder / name);
    return true;
  }
  experiment::ExperimentConfig config = designs.sweep->config_with(designs.chosen_design().changes);
  config.seed = designs.sweep->first_seed();
  if (how.threads > 0) config.runtime.threads = how.threads;
  return keep_run_of_plan(config, folder / name, options, stop, designs.sweep->sweep_config().target);
}

}  // namespace

SizingJob::SizingJob(study::SweepConfig sweep, SizingOptions how, StudyJobOptions options)
    : how_(with_added_figures(std::move(how), sweep)),
      options_(std::move(options)),
      sweep_(with_a_goal(with_work_metrics(with_own_figures(std::move(sweep), how_.figures)))),
      metrics_(metrics_of_goal(sweep_)) {
  if (!metrics_.need_attack_baselines() && how_.figures.empty()) sweep_.leave_out_attack_baselines();
  collect_files();
  note_program_of_figures(how_.figures, options_, inputs_);
  const experiment::ExperimentConfig valid = sweep_.config(sweep_.valid_cell());
  tasks::check_work_options(valid.task, valid.seed, valid.file);
}

// Each choice is tried beside the values of a valid cell, since it may name a file.
void SizingJob::collect_files() {
  const auto add = [this](std::uint64_t cell) {
    if (sweep_.skips(cell)) return;
    const experiment::ExperimentConfig config = sweep_.config(cell);
    inputs_.add(config.files);
    inputs_.narrow_audience(experiment::audience_of_data(config));
    files_.insert(files_.end(), config.files.begin(), config.files.end());
  };
  files_.push_back({.file = sweep_.sweep_config().base, .stamp = {}});  // The stored plan needs it, too.
  add(sweep_.valid_cell());
  const std::vector<std::size_t> valid = sweep_.points(sweep_.valid_cell());
  std::uint64_t stride = sweep_.cell_count();
  for (std::size_t axis = 0; axis < valid.size(); ++axis) {
    const std::size_t points = sweep_.axes()[axis].points.size();
    stride /= points;
    for (std::size_t k = 0; k < points && !sweep_.sweep_config().axes[axis].range; ++k)
      if (k != valid[axis]) add(sweep_.valid_cell() - valid[axis] * stride + k * stride);
  }
}

SizingJobResult SizingJob::run(const std::stop_token& stop) try {
  const engine::DefaultThreads most_threads{how_.threads};
  const study::SweepConfig& definition = sweep_.sweep_config();
  StudySession session{options_,
                       {FolderKind::plan, std::filesystem::path{definition.file}.stem().string() + "-plan", files_},
                       sweep_.identity(),
                       inputs_};
  study::Journal& journal = session.journal();
  session.check_journal_of_search();
  if (options_.notify && definition.keep_runs != study::KeepRuns::none)
    options_.notify(definition.file + ": /keep_runs: is for the sweep; a plan keeps only the run of its answer");
  session.manifest().seed = sweep_.first_seed();
  if (options_.out) {  // With these files, a killed plan can be opened.
    store_base(session.directory(), sweep_.base_document());
    study::DesignRuns stored{sweep_, journal.records()};
    write_sizing_files(session.directory(), follow_sizing(sweep_, stored), session.manifest());
  }

  constexpr std::uint64_t kDesignsPerAxis = 20, kDesignsWithAllSeeds = 15;
  const std::uint64_t usual = kDesignsPerAxis * sweep_.axes().size() + kDesignsWithAllSeeds * definition.repetitions;
  TrialCallback progress = search_progress(options_, journal.records().size(), static_cast<double>(usual));
  study::StudyOptions trials;
  trials.threads = how_.threads;
  trials.memory_limit_bytes = memory_limit_of_study(sweep_.config(sweep_.valid_cell()));
  trials.stop = stop;
  trials.observer = &progress;
  trials.target_accuracy = definition.target;
  trials.asks_only_times = are_only_times(definition.metrics);
  trials.keeps_rounds = !how_.figures.empty();
  trials.inputs = &inputs_;
  const auto measure = [this](const experiment::RunResult& run, const experiment::ExperimentConfig& config) {
    std::vector<std::optional<double>> values = metrics_.measure(run);
    measure_own_figures(sweep_.sweep_config().metrics, how_.figures, run, config, values);
    metrics_.append_work(run, values);
    return values;
  };
  study::DesignRuns runs{sweep_, journal, measure, trials};
  const DesignStudy designs = follow_sizing(sweep_, runs);
  journal.sync();

  SizingJobResult result;
  result.outcome = designs.result.outcome;
  result.is_complete = result.outcome != study::PlanOutcome::unfinished &&
                       (!options_.out || keep_chosen_run(designs, session.directory().path(), how_, options_, stop));
  if (designs.chosen) {
    result.set = designs.changes_of(designs.chosen_design());
    result.figures = goal_figures_of(designs.goal, designs.chosen_design());
  }
  result.runs = designs.run_count();
  const Findings findings = findings_of(designs);
  result.answer = findings.answer();
  result.table = first_table_text(findings);
  result.text = result_text(findings, how_.verbosity);
  session.end_work();
  write_sizing_files(session.directory(), designs, session.manifest());
  session.hand_over(result);
  return result;
} catch (const WriteError& error) {
  advise_resuming_study(options_, error);
  throw;
}

}  // namespace stakemine::report
