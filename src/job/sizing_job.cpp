// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/sizing_job.hpp"

#include "stakemine/core/digest.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/report/run_directory.hpp"
#include "stakemine/report/run_job.hpp"

#include "engine/thread_limits.hpp"
#include "experiment/config/data_audience.hpp"
#include "experiment/config/identity_text.hpp"
#include "job/own_figures.hpp"
#include "job/plan_parts.hpp"
#include "job/search_progress.hpp"
#include "job/study_memory.hpp"
#include "job/work_metric_names.hpp"
#include "report/answer/assumed_work.hpp"
#include "report/answer/goal.hpp"
#include "report/answer/verdicts.hpp"
#include "report/results/plan_report.hpp"
#include "report/results/stored_base.hpp"
#include "report/store/library_command.hpp"
#include "report/text/result_text.hpp"
#include "study/batch/batch.hpp"
#include "study/plan/bisection.hpp"
#include "study/plan/field_values.hpp"
#include "tasks/own/started_work.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

PlanParts parts_of_file(study::SweepConfig sweep, SizingOptions how) {
  if (!sweep.has_goal())
    throw UserError(fmt::format(
        R"({}: has neither "least" nor "most"; add a figure, such as "least": "cost/per_round")", sweep.file));
  how.figures = figures_of_study(std::move(how.figures), sweep);
  std::string file = sweep.file;
  study::Sweep complete{with_work_metrics(with_own_figures(std::move(sweep), how.figures))};
  return {.sweep = std::move(complete), .how = std::move(how), .file = std::move(file)};
}

Metrics metrics_of_goal(const study::Sweep& sweep) {
  check_goal(sweep);
  return Metrics{sweep.sweep_config()};
}

experiment::ExperimentConfig config_with_value(const study::Sweep& sweep, const study::FieldPlan& field,
                                               const config::Value& value) {
  return sweep.config_with(study::design_with(field, value).changes);
}

// The hash of the network covers both ends of the range, because the defaults of other fields may depend on the value.
std::vector<NamedHash> identity_of_field(const study::Sweep& sweep, const study::FieldPlan& field) {
  std::string text;
  for (const config::Value& end : {field.from, field.to}) {
    experiment::ExperimentConfig config = config_with_value(sweep, field, end);
    config.runtime.threads = 0;  // These two change no result.
    config.runtime.memory_limit_bytes.reset();
    text += experiment::identity_text(config);
  }
  return {field.identity(), {"network", fmt::format("{:016x}", hash_text(text))}};
}

// The number of runs is not known in advance, so the progress counts on this one.
double usual_runs_of_plan(const study::Sweep& sweep) {
  constexpr std::uint64_t kDesignsPerAxis = 20;
  constexpr std::uint64_t kDesignsWithAllSeeds = 15;
  const study::SweepConfig& definition = sweep.sweep_config();
  std::uint64_t runs = kDesignsPerAxis * sweep.axes().size() + kDesignsWithAllSeeds * definition.repetitions;
  constexpr std::uint64_t kUsualShareTests = 4;
  if (definition.in_runs) runs += kUsualShareTests * study::wanted_seeds_for(*definition.in_runs);
  return static_cast<double>(runs);
}

// Repeats a run of the answer into a folder. Returns false if it was stopped.
bool keep_run_of_plan(const experiment::ExperimentConfig& config, const std::filesystem::path& folder,
                      const StudyJobOptions& options, const std::stop_token& stop, std::optional<double> target) {
  show_progress(options, {.what = "writing the run `" + folder.filename().string() + "`", .share = {}});
  RunJob job{config,
             {.out = folder,
              .start = RunStart::replace,
              .target_accuracy = target,
              .command_line = command_of_kept_run(options.command_line)}};
  return !job.run(stop).result.summary.interrupted;
}

// Repeats the first seed of the answer into the folder `meets`, and that of the nearest miss into `fails`. Returns
// false if a run was stopped.
bool keep_runs_of_answer(const DesignStudy& designs, const std::filesystem::path& folder, const SizingOptions& how,
                         const StudyJobOptions& options, const std::stop_token& stop) {
  const study::SearchResult& result = designs.result;
  const auto keep = [&](const char* name, std::optional<std::size_t> index) {
    const auto has_failed = [](const study::RunView& run) { return !run.failure.empty(); };
    if (!index || std::ranges::any_of(result.designs[*index].runs, has_failed)) {
      remove_run_directory(folder / name);
      return true;
    }
    experiment::ExperimentConfig config = designs.sweep->config_with(result.designs[*index].changes);
    config.seed = designs.sweep->first_seed();
    if (how.threads > 0) config.runtime.threads = how.threads;
    return keep_run_of_plan(config, folder / name, options, stop, designs.sweep->sweep_config().target);
  };
  if (designs.is_met()) return keep("meets", result.chosen) && keep("fails", result.neighbour);
  return keep("meets", std::nullopt) && keep("fails", result.chosen);
}

}  // namespace

SizingJob::SizingJob(study::SweepConfig sweep, SizingOptions how, StudyJobOptions options)
    : SizingJob(parts_of_file(std::move(sweep), std::move(how)), std::move(options)) {}

SizingJob::SizingJob(PlanParts parts, StudyJobOptions options)
    : how_(std::move(parts.how)),
      options_(std::move(options)),
      sweep_(std::move(parts.sweep)),
      field_(std::move(parts.field)),
      folder_name_(std::filesystem::path{parts.file}.stem().string() + "-plan"),
      metrics_(metrics_of_goal(sweep_)) {
  const engine::DefaultThreads most_threads{how_.threads};
  const experiment::ExperimentConfig valid = sweep_.config(sweep_.valid_cell());
  if (field_ != nullptr) {
    study::check_first_values(*field_, sweep_, inputs_);
    files_ = valid.files;
  } else {
    collect_files();
    tasks::check_work_options(valid.task, valid.seed, valid.file);
  }
  note_program_of_figures(how_.figures, options_, inputs_);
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

study::StudyOptions SizingJob::trial_options() const {
  study::StudyOptions trials;
  trials.threads = how_.threads;
  trials.memory_limit_bytes = memory_limit_of_study(sweep_.config(sweep_.valid_cell()));
  trials.target_accuracy = sweep_.sweep_config().target;
  trials.asks_only_times = are_only_times(sweep_.sweep_config().metrics);
  trials.keeps_rounds = !how_.figures.empty();
  trials.inputs = &inputs_;
  return trials;
}

SizingJobResult SizingJob::run(const std::stop_token& stop) try {
  const engine::DefaultThreads most_threads{how_.threads};
  const study::SweepConfig& definition = sweep_.sweep_config();
  StudySession session{options_,
                       {FolderKind::plan, folder_name_, files_},
                       field_ != nullptr ? identity_of_field(sweep_, *field_) : sweep_.identity(),
                       inputs_};
  study::Journal& journal = session.journal();
  session.check_journal_of_search();
  if (options_.notify && definition.keep_runs != study::KeepRuns::none)
    options_.notify(definition.file + ": /keep_runs: is for the sweep; a plan keeps only the run of its answer");
  session.manifest().seed = sweep_.first_seed();
  std::string first_config;
  if (field_ != nullptr)
    first_config = experiment::resolved_text(config_with_value(sweep_, *field_, study::first_values(*field_).front()));
  if (options_.out) {  // With these files, a killed plan can be opened.
    if (field_ == nullptr) store_base(session.directory(), sweep_.base_document());
    study::SearchRuns stored{journal.records()};
    write_plan_files(session.directory(), follow_plan(sweep_, field_.get(), stored), first_config, session.manifest());
  }

  TrialCallback progress = search_progress(options_, journal.records().size(), usual_runs_of_plan(sweep_));
  study::StudyOptions trials = trial_options();
  trials.stop = stop;
  trials.observer = &progress;
  const study::Meter meter = meter_of_metrics(definition, metrics_, how_.figures);
  study::SearchRuns runs{{&journal, std::move(trials), meter, sweep_.wanted_rounds()}};
  study::Sweep searched = sweep_;  // Only the kept runs need what no figure of the plan reads.
  if (!metrics_.need_attack_baselines() && how_.figures.empty()) searched.leave_out_attack_baselines();
  DesignStudy designs = follow_plan(searched, field_.get(), runs, study::batch_width(how_.threads));
  designs.sweep = &sweep_;
  journal.sync();

  SizingJobResult result;
  result.outcome = designs.result.outcome;
  result.is_complete = designs.has_ended() && (!options_.out || keep_runs_of_answer(designs, session.directory().path(),
                                                                                    how_, options_, stop));
  result.assumes_work = assumes_time_of_work(sweep_.config(sweep_.valid_cell()));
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
  write_plan_files(session.directory(), designs, first_config, session.manifest());
  session.hand_over(result);
  return result;
} catch (const WriteError& error) {
  advise_resuming_study(options_, error);
  throw;
}

}  // namespace stakemine::report
