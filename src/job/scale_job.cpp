// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/scale_job.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/tasks/task.hpp"

#include "config/python_name.hpp"
#include "engine/thread_limits.hpp"
#include "experiment/config/changed_in_code.hpp"
#include "experiment/config/data_audience.hpp"
#include "job/own_figures.hpp"
#include "job/scale_extension.hpp"
#include "job/study_memory.hpp"
#include "job/study_session.hpp"
#include "report/answer/scale_curve.hpp"
#include "report/results/design_files.hpp"
#include "report/results/searched_scale.hpp"
#include "report/store/library_command.hpp"
#include "report/store/result_figures.hpp"
#include "report/store/short_path.hpp"
#include "report/store/summary_pointer.hpp"
#include "report/store/work_metric_path.hpp"
#include "report/text/result_text.hpp"
#include "report/text/scale_terminal.hpp"
#include "report/text/wording.hpp"
#include "study/batch/batch.hpp"
#include "study/batch/study_ranks.hpp"
#include "study/old_formats.hpp"
#include "study/runs/random_draws.hpp"
#include "study/scale/evaluate/progress.hpp"
#include "tasks/own/own_work_task.hpp"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <optional>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

template <class Count>
std::vector<Count> distinct_counts(const std::vector<Count>& counts, std::string_view name, std::uint64_t least,
                                   std::uint64_t most) {
  if (counts.empty()) throw UserError(fmt::format("{}: is empty; expected at least one number", name));
  std::vector<Count> distinct;
  for (const Count count : counts) {
    if (count < least || count > most)
      throw UserError(
          fmt::format("{}: {} is not legal; expected whole numbers from {} to {}", name, count, least, most));
    if (std::ranges::find(distinct, count) == distinct.end()) distinct.push_back(count);
  }
  return distinct;
}

std::string name_of_scale_folder(const experiment::ExperimentConfig& config) {
  return std::filesystem::path{config.file}.stem().string() + "-scale";
}

void check_target(double accuracy, const experiment::ExperimentConfig& config) {
  if (std::isnan(accuracy) || accuracy < 0 || accuracy > 1)
    throw UserError(fmt::format("--target: {} is not legal; expected a test accuracy from 0 to 1", accuracy));
  if (!config.task.is<tasks::LearningTask>())
    throw UserError(fmt::format(R"(--target: the task "{}" has no test accuracy; expected the task "learning")",
                                config.task.name()));
}

study::ScaleOptions checked_options(study::ScaleOptions scale, const experiment::ExperimentConfig& config,
                                    const StudyJobOptions& job) {
  if (scale.target_accuracy) check_target(*scale.target_accuracy, config);
  if (scale.repetitions == std::uint64_t{0}) throw UserError("--seeds: 0 is not legal; expected at least 1");
  constexpr std::uint64_t kSmallestMiniature = 16;
  if (scale.miniature.value_or(kSmallestMiniature) < kSmallestMiniature)
    throw UserError(
        fmt::format("--miniature: {} is not legal; expected at least {} miners", *scale.miniature, kSmallestMiniature));
  if (scale.budget == std::uint64_t{0})
    throw UserError("--budget: 0 is not legal; expected at least 1 message, or --no-advice for only the curve");
  scale.nodes = distinct_counts(scale.nodes, "nodes", 1, kMaximumMiners);
  scale.threads = scale.threads.empty() ? std::vector{config.runtime.threads}
                                        : distinct_counts(scale.threads, "threads", 0, ScaleJob::kMostThreads);
  if (!scale.cost)
    scale.cost = [](const experiment::Summary& summary) {
      return find_number(summary_document(summary), "cost/total").value;
    };
  scale = with_figures_of_metrics(std::move(scale), config);
  if (job.out && job.start == StudyStart::resume)
    scale = with_stored_sizes(
        std::move(scale), config,
        job.out->empty() ? numbered_directory("runs", name_of_scale_folder(config), job.start) : *job.out);
  study::copy_from_first_rank(scale.nodes);
  return scale;
}

// The trials of the grid, which come first in a scaling study.
class CurveTrials final : public study::Study {
 public:
  explicit CurveTrials(const study::ScaleStudy& study) : study_(&study) {}

  [[nodiscard]] std::uint64_t cell_count() const override { return study_->cell_count(); }
  [[nodiscard]] std::uint64_t trial_count() const override { return study_->grid_trials(); }
  [[nodiscard]] study::Trial trial(std::uint64_t index) const override { return study_->trial(index); }
  [[nodiscard]] experiment::ExperimentConfig config(std::uint64_t cell) const override { return study_->config(cell); }
  [[nodiscard]] study::Figures measure(const study::Trial& trial, const experiment::ExperimentConfig& config,
                                       const experiment::RunResult& result) const override {
    return study_->measure(trial, config, result);
  }

 private:
  const study::ScaleStudy* study_;
};

// Names the trial of the curve that is running. \param has_ended [trials of the grid]
std::string running_trial(const study::ScaleStudy& study, const std::vector<bool>& has_ended,
                          const study::StudyOptions& trials) {
  std::vector<study::Trial> open;
  for (std::uint64_t index = 0; index < has_ended.size(); ++index)
    if (!has_ended[index] && (open.empty() || open.back().cell != study.trial(index).cell))
      open.push_back(study.trial(index));
  if (open.empty()) return "the curve is complete";
  auto running = open.begin();
  if (trials.order == study::StudyOptions::Order::first_seeds_alone && study::batch_threads(trials.threads) > 1)
    running = std::min(std::ranges::find(open, 0U, &study::Trial::repetition), open.end() - 1);
  const study::Trial trial = *running;
  const std::uint64_t nodes = study.cell(trial.cell).nodes;
  return fmt::format("now {}, seed {} of {}", plural(nodes, "node"), trial.repetition + 1, study.repetitions(nodes));
}

// One run of each size suffices to time the simulator, unless real time is the subject of the study.
study::StudyOptions options_of_curve(const study::ScaleStudy& study, study::StudyOptions trials) {
  const experiment::ExperimentConfig& config = study.base();
  const bool is_timed = study.threads().size() > 1 || config.runtime.clock == experiment::Clock::wall;
  if (is_timed || trials.keeps_rounds || study::has_users_code(config)) return trials;
  trials.order = study::StudyOptions::Order::first_seeds_alone;
  trials.threads = study.threads().back();
  return trials;
}

// These runs are not timed, so several can go at once. A user's functions may share a state, which forbids that.
study::StudyOptions options_of_search(const study::ScaleStudy& study, study::StudyOptions trials) {
  const bool has_users_code = tasks::runs_users_code(study.base().task) ||
                              experiment::resolved_text(study.base()).find(config::kPythonMark) != std::string::npos;
  if (!has_users_code) trials.order = study::StudyOptions::Order::concurrent;
  trials.keeps_rounds = false;
  trials.threads = study.threads().back();
  return trials;
}

// Makes the longer runs, and searches for advice.
ScaleReport examine_curve(const study::ScaleStudy& study, study::Journal& journal, const study::StudyOptions& trials,
                          const StudyJobOptions& options) {
  const auto show = [&](const study::SearchProgress& progress, std::uint64_t /*nodes*/) {
    if (!study.options().seeks_advice) {
      show_progress(options, {.what = "repeating sizes for longer", .share = {}});
      return;
    }
    show_progress(options, {.what = progress_text(progress), .share = progress.share(), .tries_designs = true});
  };
  show_progress(options, {.what = "", .share = 0, .begins_part = true});
  show({}, 0);
  study::LimitSearch search = study::search_limits(study, journal, trials, show);
  // The parts of an interrupted search may not have seen the last runs. A study without any result has no search.
  if (!search.is_complete() || !study::has_limit_search(journal.records()))
    return make_scale_report(study, journal.records());
  return make_scale_report(study, journal.records(), std::move(search));
}

CommandLanguage language_of_caller(const StudyJobOptions& options) {
  const bool is_python = options.command_line == std::vector<std::string>{kPythonCaller};
  return is_python ? CommandLanguage::python : CommandLanguage::shell;
}

// Returns 0 for one thread per core.
unsigned most_threads_of(const study::ScaleStudy& study) {
  return std::ranges::min(study.threads()) == 0 ? 0 : std::ranges::max(study.threads());
}

study::ScaleStudy study_of(experiment::ExperimentConfig config, const study::ScaleOptions& scale,
                           const StudyJobOptions& job) {
  study::ScaleOptions checked = checked_options(scale, config, job);
  return {std::move(config), std::move(checked)};
}

}  // namespace

ScaleJob::ScaleJob(const experiment::ExperimentConfig& config, study::ScaleOptions scale, StudyJobOptions options)
    : options_(std::move(options)),
      study_(study_of(experiment::completed(config), scale, options_)),
      inputs_(config.files) {
  const engine::DefaultThreads most_threads{most_threads_of(study_)};
  estimates_ = study::check_cells(study_);
  inputs_.narrow_audience(experiment::audience_of_data(config));
  note_program_of_figures(figures_of_study(std::move(scale.figures), scale.metrics), options_, inputs_);
}

ScaleJobResult ScaleJob::run(std::stop_token stop) try {
  const engine::DefaultThreads most_threads{most_threads_of(study_)};
  const experiment::ExperimentConfig& config = study_.base();
  const auto extend = [this](const StudyDirectory& directory, const std::vector<NamedHash>& identity) {
    if (!options_.out || options_.start != StudyStart::resume) return;
    for (const std::string& line : extend_stored_study(directory, study_, identity))
      if (options_.notify) options_.notify(line);
  };
  StudySession session{
      options_, {FolderKind::scale, name_of_scale_folder(config), config.files, extend}, study_.identity(), inputs_};
  session.check_journal(study_);
  session.manifest().seed = config.seed;
  const std::string resolved = experiment::resolved_text(config);
  begin_scale_files(session.directory(), study_, resolved, session.manifest());

  study::StudyOptions trials;
  trials.order = study::StudyOptions::Order::one_at_a_time;
  trials.stop = std::move(stop);
  trials.keeps_rounds = std::ranges::any_of(study_.options().metrics, [](const std::string& column) {
    return find_figure(path_of_scale_column(column)) == nullptr || !work_metric_in(column).empty();
  });
  // Threads are compared by their real work, and a figure of the user's may read its results.
  trials.asks_only_times = study_.threads().size() == 1 && !trials.keeps_rounds;
  trials.inputs = &inputs_;
  trials.memory_limit_bytes = memory_limit_of_study(config);
  study::StudyOptions of_curve = options_of_curve(study_, trials);
  std::vector<bool> has_ended = session.journal().finished(study_.grid_trials());
  show_progress(options_, {.what = running_trial(study_, has_ended, of_curve), .share = 0, .begins_part = true});
  TrialCallback progress{[&](const study::TrialRecord& record, double share) {
    has_ended[record.trial] = true;
    show_progress(options_, {.what = running_trial(study_, has_ended, of_curve), .share = share});
  }};
  of_curve.observer = &progress;
  const bool has_curve = study::run_study(CurveTrials{study_}, estimates_, session.journal(), of_curve);
  ScaleJobResult result;
  result.report = make_scale_report(study_, session.journal().records());
  if (options_.found)
    options_.found(with_config_name(std::filesystem::path{config.file}.stem().string(), curve_text(result.report)));
  const bool is_service = result.report.is_service;
  if (has_curve && (is_service || !result.report.is_in_real_time)) {
    if (!is_service)
      result.report = examine_curve(study_, session.journal(), options_of_search(study_, trials), options_);
    if (const std::string text =
            advice_text(result.report, short_path_of(session.directory().path()), language_of_caller(options_));
        options_.found && !text.empty())
      options_.found(text);
  }
  session.end_work(trials.stop);

  for (const std::string& line : set_aside_changed_designs(session.directory(), study_, result.report.search))
    if (options_.notify) options_.notify(line);
  write_scale_files(session.directory(), study_, result.report, resolved, session.manifest());
  session.hand_over(result);
  result.is_complete = has_curve && result.report.is_complete;
  for (const std::uint64_t nodes : result.report.diverged)
    result.problems.push_back(fmt::format("{}: the digest depends on the number of threads, which is {}",
                                          plural(nodes, "node"), result.report.cause_of_divergence));
  note_failures(result.report.simulator.records, ": see failures.csv", result);
  return result;
} catch (const WriteError& error) {
  advise_resuming_study(options_, error);
  throw;
}

}  // namespace stakemine::report
