// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/sizing_job.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/report/run_directory.hpp"
#include "stakemine/report/run_job.hpp"
#include "stakemine/report/wording.hpp"

#include "report/answer/goal.hpp"
#include "report/job/sizing_report.hpp"
#include "report/job/stored_base.hpp"
#include "report/job/study_session.hpp"
#include "report/job/work_metric_names.hpp"
#include "report/store/library_command.hpp"
#include "tasks/own/started_work.hpp"

#include <algorithm>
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

Metrics metrics_of_goal(const study::Sweep& sweep) {
  check_goal(sweep);
  return Metrics{sweep.sweep_config()};
}

// The number of runs is not known in advance, so the share approaches 1 without reaching it.
class SizingProgress final : public study::TrialObserver {
 public:
  SizingProgress(const StudyJobOptions& options, const study::Sweep& sweep, std::uint64_t before)
      : options_(&options), runs_(before) {
    constexpr double kDesignsPerAxis = 20, kDesignsWithAllSeeds = 15;
    usual_ = kDesignsPerAxis * static_cast<double>(sweep.axes().size()) +
             kDesignsWithAllSeeds * static_cast<double>(sweep.sweep_config().repetitions);
    show_progress(options, {.what = "", .share = done(), .begins_part = true});
  }
  void trial_finished(const study::TrialRecord& /*record*/, double /*share*/) override {
    ++runs_;
    show_progress(*options_, {.what = fmt::format("searching, run {}", format_count(runs_)), .share = done()});
  }

 private:
  [[nodiscard]] double done() const {
    constexpr double kRunsAhead = 10;
    return static_cast<double>(runs_) / std::max(usual_, static_cast<double>(runs_) + kRunsAhead);
  }

  const StudyJobOptions* options_;
  std::uint64_t runs_;
  double usual_ = 0;
};

// Returns false if the run was stopped.
bool keep_chosen_run(const DesignStudy& designs, const std::filesystem::path& folder, const SizingOptions& how,
                     const StudyJobOptions& options, const std::stop_token& stop) {
  const char* const name = designs.is_met() ? "meets" : "fails";
  remove_run_directory(folder / (designs.is_met() ? "fails" : "meets"));
  if (!designs.chosen) {
    remove_run_directory(folder / name);
    return true;
  }
  show_progress(options, {.what = fmt::format("writing the run `{}`", name), .share = {}});
  experiment::ExperimentConfig config = designs.sweep->config_with(designs.chosen_design().changes);
  config.seed = designs.sweep->first_seed();
  if (how.threads > 0) config.runtime.threads = how.threads;
  RunJob job{config,
             {.out = folder / name,
              .start = RunStart::replace,
              .target_accuracy = designs.sweep->sweep_config().target,
              .command_line = command_of_kept_run(options.command_line)}};
  return !job.run(stop).result.summary.interrupted;
}

}  // namespace

SizingJob::SizingJob(study::SweepConfig sweep, SizingOptions how, StudyJobOptions options)
    : how_(how),
      options_(std::move(options)),
      sweep_(with_a_goal(with_work_metrics(std::move(sweep)))),
      metrics_(metrics_of_goal(sweep_)) {
  if (!metrics_.need_attack_baselines()) sweep_.leave_out_attack_baselines();
  collect_files();
  const experiment::ExperimentConfig valid = sweep_.config(sweep_.valid_cell());
  tasks::check_work_options(valid.task, valid.seed, valid.file);
}

// Each choice is tried beside the values of a valid cell, since it may name a file.
void SizingJob::collect_files() {
  const auto add = [this](std::uint64_t cell) {
    if (sweep_.skips(cell)) return;
    const std::vector<config::NamedFile> named = sweep_.config(cell).files;
    inputs_.add(named);
    files_.insert(files_.end(), named.begin(), named.end());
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

  SizingProgress progress{options_, sweep_, journal.records().size()};
  study::StudyOptions trials;
  trials.threads = how_.threads;
  trials.stop = stop;
  trials.observer = &progress;
  trials.target_accuracy = definition.target;
  trials.asks_only_times = are_only_times(definition.metrics);
  trials.inputs = &inputs_;
  const auto measure = [this](const experiment::RunResult& one) {
    std::vector<std::optional<double>> values = metrics_.measure(one);
    metrics_.append_work(one, values);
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
  result.answer = findings_of(designs).answer();
  result.table = design_table(designs);
  session.end_work();
  write_sizing_files(session.directory(), designs, session.manifest());
  session.hand_over(result);
  return result;
} catch (const RunError& error) {
  advise_resuming_study(options_, error);
  throw;
}

}  // namespace stakemine::report
