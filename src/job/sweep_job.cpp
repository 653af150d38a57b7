// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/sweep_job.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/learning/config.hpp"
#include "stakemine/report/run_directory.hpp"

#include "core/input_notes.hpp"
#include "core/normal_path.hpp"
#include "engine/thread_limits.hpp"
#include "experiment/config/data_audience.hpp"
#include "experiment/config/old_formats.hpp"
#include "experiment/config/stop_condition.hpp"
#include "input/json/json.hpp"
#include "job/own_figures.hpp"
#include "job/search_progress.hpp"
#include "job/study_memory.hpp"
#include "job/study_session.hpp"
#include "job/sweep_extension.hpp"
#include "job/work_metric_names.hpp"
#include "report/answer/designs.hpp"
#include "report/answer/goal.hpp"
#include "report/answer/sweep_ranking.hpp"
#include "report/page_data/learning_curves.hpp"
#include "report/results/stored_base.hpp"
#include "report/results/sweep_advice.hpp"
#include "report/store/result_figures.hpp"
#include "report/store/stored_files.hpp"
#include "report/store/written_files.hpp"
#include "study/batch/study_ranks.hpp"
#include "study/runs/search_trials.hpp"
#include "tasks/own/started_work.hpp"

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

constexpr const char* kOwnBase = "config.json";

SweepOptions completed_options(SweepOptions how, const study::SweepConfig& sweep) {
  if (!sweep.base.path.empty()) how.base = experiment::parse_config_file(sweep.base.path);
  if (experiment::has_old_defaults(sweep.file) && !experiment::has_old_defaults(sweep.base.path))
    note_input(sweep.file,
               "an earlier release has stored this sweep, but its base is your own file, and gets today's defaults; "
               "for the old ones, add --set /base=stored-base.json");
  how.figures = figures_of_study(std::move(how.figures), sweep);
  return how;
}

// The answer of a sweep is about its first metric.
std::string leading_metric(const experiment::ExperimentConfig& config) {
  const auto* const task = config.task.options_as<learning::LearningTaskConfig>();
  if (task == nullptr || experiment::is_target(config.stop_when.value_or(""))) return "virtual_time_s";
  return task->model.make()->target() == learning::Target::classes ? "test_accuracy" : "test_rmse";
}

bool has_stop_condition(const study::Sweep& sweep) {
  for (const config::Axis& axis : sweep.axes())
    for (const config::AxisPoint& point : axis.points)
      for (const config::Override& change : point.changes)
        if (change.path.front() == "stop_when") return true;
  return sweep.config(sweep.valid_cell()).stop_when.has_value();
}

void add_stop_metrics(std::vector<study::MetricConfig>& metrics) {
  for (const char* field : {"stop_when/reached", "stop_when/round", "stop_when/time_s"})
    if (std::ranges::count(metrics, field, figure_path_of) == 0) metrics.emplace_back().field = field;
}

// Gives the sweep the metrics that its definition leaves open.
Metrics complete_metrics(study::Sweep& sweep, const std::vector<std::string>& own_columns) {
  check_goal(sweep);
  std::vector<study::MetricConfig> metrics = sweep.sweep_config().metrics;
  if (metrics.empty()) {
    std::vector<std::string> fields = usual_metrics();
    const auto leading = std::ranges::find(fields, leading_metric(sweep.config(0)));
    std::rotate(fields.begin(), leading, leading + 1);
    for (const std::string& field : fields)
      if (std::ranges::count(sweep.axes(), field, &config::Axis::name) + std::ranges::count(own_columns, field) == 0)
        metrics.emplace_back().field = field;
  }
  for (const char* field : {"time_to_target_s", "bytes_to_target"})
    if (sweep.sweep_config().target && std::ranges::count(metrics, field, &study::MetricConfig::field) == 0)
      metrics.emplace_back().field = field;
  for (const std::string& column : own_columns) {
    const auto named = std::ranges::find(metrics, column, &study::MetricConfig::field);
    study::MetricConfig& metric = named != metrics.end() ? *named : metrics.emplace_back();
    metric.field.clear();
    metric.column = column;
  }
  if (has_stop_condition(sweep)) add_stop_metrics(metrics);
  sweep.set_metrics(std::move(metrics));
  return {sweep.sweep_config(), own_columns};
}

// "start_from" names its file by the folder.
bool names_input(const std::string& text, const std::vector<NamedHash>& files) {
  const std::string model = (std::filesystem::path{text} / "model.json").string();
  return std::ranges::any_of(
      files, [&](const NamedHash& file) { return file.name == text || (!text.empty() && file.name == model); });
}

// Replaces every text that is the name of one of these files by its absolute path.
void replace_paths(config::Value& value, const std::vector<NamedHash>& files) {
  if (value.is_object()) {
    for (config::Entry& entry : value.object()) replace_paths(entry.value, files);
  } else if (value.is_array()) {
    for (config::Value& item : value.array()) replace_paths(item, files);
  } else if (value.is_string() && names_input(value.string(), files)) {
    value = full_path(value.string()).string();
  }
}

// Keeps the run directories that the sweep asks for, and measures. \param folder empty: none is kept.
study::Meter meter_of(const study::SweepConfig& sweep, const Metrics& metrics, const SweepOptions& how,
                      const std::filesystem::path& folder = {}, const Manifest& of_study = {}) {
  const study::Meter measure = meter_of_metrics(sweep, metrics, how.figures);
  return [&sweep, measure, folder, of_study](const study::Trial& trial, const experiment::ExperimentConfig& config,
                                             const experiment::RunResult& result) {
    using enum study::KeepRuns;
    if (!folder.empty() && (sweep.keep_runs == all || (sweep.keep_runs == first && trial.repetition == 0))) {
      Manifest manifest = of_study;
      manifest.seed = trial.seed;
      manifest.digest = result.summary.digest;
      manifest.threads = result.summary.threads;
      manifest.finished = current_time_utc();
      write_run_directory(folder / kept_run(trial), Overwrite::replace, result, experiment::resolved_text(config),
                          manifest, experiment::audience_of_data(config));
      if (result.work && result.summary.failure.empty())
        tasks::finish_work(*result.work, (folder / kept_run(trial)).string());
    }
    return measure(trial, config, result);
  };
}

study::Meter with_curves(study::Meter meter) {
  return [meter = std::move(meter)](const study::Trial& trial, const experiment::ExperimentConfig& config,
                                    const experiment::RunResult& result) {
    study::Figures figures = meter(trial, config, result);
    store_curve(result, figures);
    return figures;
  };
}

// A study with one cell of a sweep and no trial, to check that cell.
class OneCell final : public study::Study {
 public:
  OneCell(const study::Sweep& sweep, std::uint64_t cell) : config_(sweep.config(cell)) {}

  [[nodiscard]] std::uint64_t cell_count() const override { return 1; }
  [[nodiscard]] std::uint64_t trial_count() const override { return 0; }
  [[nodiscard]] study::Trial trial(std::uint64_t /*index*/) const override { return {}; }
  [[nodiscard]] experiment::ExperimentConfig config(std::uint64_t /*cell*/) const override { return config_; }
  [[nodiscard]] study::Figures measure(const study::Trial& /*trial*/, const experiment::ExperimentConfig& /*config*/,
                                       const experiment::RunResult& /*result*/) const override {
    return {};
  }

 private:
  experiment::ExperimentConfig config_;
};

std::vector<config::NamedFile> files_of_cells(const study::Sweep& sweep) {
  std::vector<config::NamedFile> files;
  std::set<std::string> paths;
  for (std::uint64_t cell = 0; cell < sweep.cell_count(); ++cell) {
    if (sweep.skips(cell)) continue;
    const experiment::ExperimentConfig config = sweep.config(cell);
    for (const config::NamedFile& file : config.files)
      if (paths.insert(file.file.path).second) files.push_back(file);
  }
  return files;
}

std::uint64_t runs_of_part(const study::Sweep& sweep, const study::Part& part) {
  std::uint64_t runs = 0;
  for (std::uint64_t trial = 0; trial < sweep.trial_count(); ++trial) runs += contains(part, sweep, trial) ? 1 : 0;
  return runs;
}

std::vector<study::TrialRecord> records_of_grid(const study::Sweep& sweep, const study::Journal& journal) {
  std::vector<study::TrialRecord> records = journal.records();
  std::erase_if(records, [&](const study::TrialRecord& record) { return record.trial >= sweep.trial_count(); });
  return records;
}

// Returns nothing while some parts have not begun, or if they do not fit together. Joining them reports that.
std::vector<study::TrialRecord> records_of_all_parts(const study::Sweep& sweep, const std::filesystem::path& folder,
                                                     const study::Part& part) {
  if (part_folders(folder).size() < part.of) return {};
  try {
    return read_trials(folder, sweep, "sweep.json").records;
  } catch (const UserError&) {
    return {};
  }
}

// A run that has a folder, but no result in the journal, is computed and written again.
void copy_edited_files_of_repeated_runs(const study::Sweep& sweep, const study::Journal& journal,
                                        const study::Part& part, const std::filesystem::path& folder,
                                        const NotifyUser& notify) {
  if (!path_exists(folder / "runs")) return;
  const std::vector<bool> is_finished = journal.finished(sweep.trial_count());
  for (std::uint64_t trial = 0; trial < sweep.trial_count(); ++trial)
    if (!is_finished[trial] && contains(part, sweep, trial))
      WrittenFiles{folder / kept_run(sweep.trial(trial)), notify}.copy_edited_files_of_run();
}

// A skipped cell is no failure.
std::vector<study::TrialRecord> failed_records(const study::Sweep& sweep, const study::Journal& journal) {
  std::vector<study::TrialRecord> failed = records_of_grid(sweep, journal);
  std::erase_if(failed, [&](const study::TrialRecord& record) {
    return record.failure.empty() || sweep.skips(sweep.trial(record.trial).cell);
  });
  return failed;
}

double memory_limit_of_sweep(const study::Sweep& sweep, const SweepOptions& how) {
  if (how.make_cell) return usable_memory_bytes();
  return memory_limit_of_study(sweep.config(sweep.valid_cell()));
}

// The record of a skipped cell says why the config refuses it.
study::StudyOptions::Failures treatment_of_failures(const study::SweepConfig& definition, const SweepOptions& how) {
  if (definition.has_goal() && !how.make_cell) return study::StudyOptions::Failures::record;
  return how.failures;
}

}  // namespace

std::vector<std::string> usual_metrics() {
  std::vector<std::string> fields;
  for (const std::string& path : summary_patterns()) {
    const bool is_of_machine = path == "seed" || path == "threads" || path == "wall_time_s";
    if (path.find('/') == std::string::npos && !is_of_machine && path.find("_to_target") == std::string::npos &&
        figure_of(path).unit != FigureUnit::flag && !path.starts_with("useful_"))
      fields.push_back(path);
  }
  return fields;
}

SweepJob::SweepJob(study::SweepConfig sweep, SweepOptions how, StudyJobOptions options)
    : how_(completed_options(std::move(how), sweep)),
      options_(std::move(options)),
      sweep_(with_work_metrics(with_own_figures(std::move(sweep), how_.figures), how_.make_cell), how_.base,
             how_.make_cell),
      metrics_(complete_metrics(sweep_, how_.own_columns)) {
  if (how_.part) {
    kept_runs_ = options_.out.value_or("");
    if (kept_runs_.empty()) throw UserError("--part: expected --out too, the folder that all parts share");
    if (const FolderKind kind = kind_of_folder(kept_runs_ / ""); is_study(kind) && kind != FolderKind::sweep)
      throw UserError(
          fmt::format("{}: belongs to a study of another command; name another --out", kept_runs_.string()));
    options_.out = part_folder(kept_runs_, *how_.part);
    if (options_.start == StudyStart::fresh) options_.start = StudyStart::resume;
  }
  check_cells();
  if (options_.out && sweep_.sweep_config().base.path.empty() && !how_.make_cell) make_paths_absolute();
}

void SweepJob::check_cells() {
  const engine::DefaultThreads most_threads{how_.threads};
  if (sweep_.cell_count() > study::kMostTrials / sweep_.sweep_config().repetitions)
    throw UserError(fmt::format(
        "{}: /axes: the grid has more than {} runs; expected fewer values or repetitions, or the command `plan`",
        sweep_.sweep_config().file, study::kMostTrials));
  if (!how_.make_cell && !metrics_.need_attack_baselines() && how_.figures.empty()) sweep_.leave_out_attack_baselines();
  inputs_ = {};
  note_program_of_figures(how_.figures, options_, inputs_);
  estimates_.clear();
  if (!how_.make_cell) estimates_ = study::check_cells(sweep_, &inputs_, how_.part.value_or(study::Part{}));
  // A made config may hold a copy of a large model, so there is only one at a time.
  for (std::uint64_t cell = estimates_.size(); cell < sweep_.cell_count(); ++cell)
    estimates_.push_back(study::check_cells(OneCell{sweep_, cell}, &inputs_).front());
}

// The base config moves into the study's folder, from where its relative paths would lead elsewhere.
void SweepJob::make_paths_absolute() {
  const engine::DefaultThreads most_threads{how_.threads};
  config::InputFiles of_all_parts;
  if (how_.part) (void)study::check_cells(sweep_, &of_all_parts);
  std::vector<NamedHash> files = (how_.part ? of_all_parts : inputs_).hashes();
  std::erase_if(files, [](const NamedHash& file) { return file.name.starts_with('/'); });
  if (files.empty()) return;
  study::SweepConfig sweep = sweep_.sweep_config();
  replace_paths(how_.base, files);
  for (config::Override& change : sweep.set.list) replace_paths(change.value, files);
  for (config::AxisConfig& axis : sweep.axes) {
    for (config::Value& value : axis.values) replace_paths(value, files);
    for (config::LinkedConfig& linked : axis.linked)
      for (config::Value& value : linked.values) replace_paths(value, files);
  }
  sweep_ = study::Sweep{std::move(sweep), how_.base};
  check_cells();
}

// The base config has no file if it came from memory, or if it was in this folder and the study starts again.
void SweepJob::write_base(const StudyDirectory& directory) {
  if (path_exists(sweep_.sweep_config().base.path)) return;
  directory.write(kOwnBase,
                  [&](std::ostream& out) { out << config::to_json(how_.base, config::Layout::indented) << '\n'; });
  sweep_.set_base_file((directory.path() / kOwnBase).string());
}

// Makes the runs that confirm the answer. If the sweep has parts, the last one to finish does so.
// Returns false if it was interrupted.
bool SweepJob::check_answer(study::Journal& journal, study::StudyOptions trials) {
  if (!sweep_.sweep_config().new_seeds.value_or(true)) return true;
  std::vector<study::TrialRecord> records =
      how_.part ? records_of_all_parts(sweep_, kept_runs_, *how_.part) : journal.records();
  if (records.size() < sweep_.trial_count()) return true;
  const SweepReport report = report_without_summaries(sweep_, metrics_.names(), std::move(records));
  if (!report.is_complete) return true;
  constexpr double kUsualRuns = 20;
  TrialCallback progress = search_progress(options_, 0, kUsualRuns, "new seeds, run ");
  trials.observer = &progress;
  const study::Meter meter = meter_of(sweep_.sweep_config(), metrics_, how_);
  study::SearchRuns runs{{&journal, std::move(trials), meter, sweep_.wanted_rounds()}};
  for (const study::TrialRecord& record : report.check_records)  // Another part may have made them.
    if (record.failure.empty()) runs.alias(record.trial, record);
  if (sweep_.sweep_config().has_goal()) {
    (void)designs_of_sweep(report, &runs);
    return !runs.is_stopped();
  }
  const JudgedSweep judged{report};
  const bool has_all_estimates = !how_.part || how_.make_cell;
  const auto estimates = std::span{estimates_}.first(has_all_estimates ? estimates_.size() : 0);
  (void)check_of_sweep(report, judged, rank_choices(report, judged), &runs, estimates);
  return !runs.is_stopped();
}

SweepJobResult SweepJob::run(std::stop_token stop) try {
  const engine::DefaultThreads most_threads{how_.threads};
  const study::SweepConfig& definition = sweep_.sweep_config();
  StudyDestination destination{FolderKind::sweep, std::filesystem::path{definition.file}.stem().string(), {}};
  if (options_.out && options_.start == StudyStart::replace) destination.files = files_of_cells(sweep_);
  if (how_.part) check_names_of_cells(kept_runs_);
  const bool resumes = options_.out && options_.start == StudyStart::resume;
  const bool keeps_runs = definition.keep_runs != study::KeepRuns::none;
  bool is_extended = false;
  if (resumes)
    destination.prepare = [&](const StudyDirectory& folder, const std::vector<NamedHash>& identity) {
      is_extended = extend_stored_sweep(folder, sweep_, how_, identity);
    };
  const bool needs_identity = options_.out || study::ranks_of_study().count() > 1;
  StudySession session{options_, destination, needs_identity ? sweep_.identity() : std::vector<NamedHash>{}, inputs_};
  session.check_journal(sweep_);
  const StudyDirectory& directory = session.directory();
  if (options_.out) {
    write_base(directory);
    store_base(directory, how_.base);
    // With its definition, a killed sweep can be opened.
    if (how_.part || is_extended || !directory.has("sweep.json"))
      write_definition(directory, sweep_, session.manifest());
  }
  const bool keeps_runs_here = !how_.part && keeps_runs;
  const study::Meter meter =
      meter_of(definition, metrics_, how_, keeps_runs_here ? session.shared_folder() : kept_runs_, session.manifest());
  sweep_.measure_by(keeps_curves(sweep_) ? with_curves(meter) : meter);

  study::StudyOptions trials;
  trials.threads = how_.threads;
  trials.memory_limit_bytes = memory_limit_of_sweep(sweep_, how_);
  trials.stop = std::move(stop);
  trials.target_accuracy = definition.target;
  trials.asks_only_times = !keeps_runs && are_only_times(definition.metrics);
  trials.keeps_rounds = !how_.figures.empty();
  trials.inputs = &inputs_;
  trials.part = how_.part.value_or(study::Part{});
  const std::filesystem::path folder_of_runs = how_.part ? kept_runs_ : directory.path();
  if (resumes && keeps_runs)
    copy_edited_files_of_repeated_runs(sweep_, session.journal(), trials.part, folder_of_runs, options_.notify);
  trials.failures = treatment_of_failures(definition, how_);
  TrialCallback counter =
      run_counter(options_, runs_of_part(sweep_, trials.part), records_of_grid(sweep_, session.journal()).size());
  trials.observer = &counter;
  SweepJobResult result;
  result.is_complete =
      study::run_study(sweep_, estimates_, session.journal(), trials) && check_answer(session.journal(), trials);
  session.end_work(trials.stop);

  note_failures(failed_records(sweep_, session.journal()), how_.part ? "" : ": see failures.csv", result);
  if (!how_.part && study::ranks_of_study().is_first()) {
    if (definition.base.path.empty()) sweep_.set_base_file(kOwnBase);  // The page's commands need a name.
    result.report = make_sweep_report(sweep_, metrics_.names(), session.journal().records());
    session.manifest().seed = sweep_.first_seed();
    write_sweep_files(directory, *result.report, session.manifest());
  }
  session.hand_over(result);
  return result;
} catch (const WriteError& error) {
  advise_resuming_study(options_, error);
  throw;
}

}  // namespace stakemine::report
