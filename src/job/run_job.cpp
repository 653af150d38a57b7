// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/run_job.hpp"

#include "stakemine/config/input_files.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/versions.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/report/stored_run.hpp"

#include "config/interpreter.hpp"
#include "core/out_of_memory.hpp"
#include "core/platform/folder_access.hpp"
#include "core/python_code.hpp"
#include "core/shell_command.hpp"
#include "engine/ticker.hpp"
#include "engine/workers.hpp"
#include "experiment/config/changed_in_code.hpp"
#include "experiment/config/data_audience.hpp"
#include "experiment/resources/memory_watch.hpp"
#include "experiment/resources/slow_parts.hpp"
#include "experiment/run/checkpoints.hpp"
#include "experiment/run/round_spool.hpp"
#include "experiment/run/simulate_as_is.hpp"
#include "experiment/run/wall_run.hpp"
#include "job/failed_write.hpp"
#include "job/repeated_run.hpp"
#include "job/run_place.hpp"
#include "job/same_ranks.hpp"
#include "report/store/fill_folder.hpp"
#include "report/store/history_file.hpp"
#include "report/store/library_command.hpp"
#include "report/store/output_file.hpp"
#include "report/store/progress_file.hpp"
#include "report/store/trace.hpp"
#include "report/store/written_files.hpp"
#include "tasks/own/started_work.hpp"
#include "tasks/setup_of_task.hpp"

#include <functional>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {
namespace {

/// Requests a stop when the caller does, or after the time limit.
class StopOrTimeout {
 public:
  StopOrTimeout(std::stop_token stop, std::optional<double> limit_s)
      : forward_(std::move(stop), [this] { source_.request_stop(); }) {
    if (limit_s) timeout_.emplace(duration_from_seconds(*limit_s), [this] { source_.request_stop(); });
  }
  [[nodiscard]] std::stop_token token() const { return source_.get_token(); }

 private:
  std::stop_source source_;
  std::optional<engine::Ticker> timeout_;
  std::stop_callback<std::function<void()>> forward_;
};

// Ranks repeat each other's decisions, so they must compute the same bits from the same input.
void check_ranks(Ranks& ranks, const experiment::ExperimentConfig& config, const Manifest& manifest) {
  if (config.runtime.clock == experiment::Clock::wall)
    throw UserError(
        fmt::format("{}: /runtime/clock: several ranks need simulated time; expected \"virtual\"", config.file));
  check_same_ranks(ranks, parse_hashes(run_identity(config, manifest)));
}

config::Value facts_of(const experiment::ExperimentConfig& config, const Manifest& manifest) {
  return config::Value::make_object({{"started", manifest.started},
                                     {"description", config.description_text},
                                     {"seed", config.seed},
                                     {"miners", config.miner_count()},
                                     {"rounds_configured", config.rounds}});
}

}  // namespace

struct RunJob::State {
  experiment::ExperimentConfig config;
  RunJobOptions options;
  config::InputFiles inputs;
  std::optional<RunPlace> place;  // nullopt: no files are written
  Manifest manifest;
  std::unique_ptr<ProgressFile> progress{};

  void notify(const std::string& line) const {
    if (options.notify) options.notify(line);
  }
  void set_aside(experiment::Checkpoints& checkpoints, std::string_view reason) const;
  void set_aside_other_results(experiment::Checkpoints& checkpoints) const;
  void store(RunJobResult& job);
  void advise_resuming(const WriteError& error) const;
};

RunJob::RunJob(experiment::ExperimentConfig network, RunJobOptions options)
    : state_(new State{.config = experiment::completed(std::move(network)),
                       .options = std::move(options),
                       .inputs = {},
                       .place = std::nullopt,
                       .manifest = {}}) {
  const experiment::ExperimentConfig& config = state_->config;
  state_->inputs.add(config.files);
  const RunJobOptions& wanted = state_->options;
  if (wanted.writes_trace && config.runtime.clock == experiment::Clock::wall)
    throw UserError("--trace: is in simulated time; expected the clock \"virtual\"");
  if (wanted.writes_trace && wanted.start == RunStart::resume)
    throw UserError("--trace: a resumed run has no complete trace; expected --resume or --trace, not both");
  if (wanted.writes_trace && !wanted.out) throw UserError("--trace: needs a run directory; add --out");
  state_->manifest = begin_manifest(command_of_single_run(wanted.command_line));
  state_->manifest.inputs = state_->inputs.hashes();
  if (wanted.ranks->count() > 1) check_ranks(*wanted.ranks, config, state_->manifest);
  // The ranks do not compare it, because a script's variables may depend on the rank.
  const std::vector<std::string>& code = config::python_code_of_job(wanted.python_code);
  state_->manifest.python_code = code;
  if (!wanted.out) return;
  state_->place = place_run(config, *wanted.out, wanted.start, state_->inputs.hashes(), code);
  const RunPlace& place = *state_->place;
  if (place.is_complete) return;
  state_->progress = std::make_unique<ProgressFile>(place.directory->partial(), facts_of(config, state_->manifest));
}

RunJob::~RunJob() = default;

const experiment::ExperimentConfig& RunJob::config() const {
  return state_->config;
}

RunJobResult RunJob::run(std::stop_token stop) try {
  State& state = *state_;
  RunJobResult job;
  if (state.place) job.target = state.place->target;
  if (state.place && state.place->is_complete) {
    if (state.options.writes_history && !std::filesystem::exists(job.target / "history.csv"))
      state.notify("--history: the complete run has no history; use --force instead of --resume to get one");
    job.was_complete = true;
    job.result = read_run_directory(job.target).result;
    job.directory = job.target;
    return job;
  }
  if (state.options.notify)
    experiment::despite_mistakes(state.config, [&] {
      for (const std::string& line : experiment::slow_parts_of_run(state.config, *state.options.ranks))
        state.notify("note: " + line);
    });
  const StopOrTimeout interruption{std::move(stop), state.options.time_limit_s};
  std::optional<OutputFile> trace_file;
  std::optional<Trace> trace;
  if (state.options.writes_trace) trace.emplace(trace_file.emplace(state.place->directory->partial() / "trace.json"));
  experiment::SimulateOptions options;
  options.stop = interruption.token();
  options.progress = state.options.progress;
  options.target_accuracy = state.options.target_accuracy;
  options.observers = state.options.observers;
  if (state.progress) options.observers.push_back(state.progress.get());
  options.ranks = state.options.ranks;
  options.inputs = &state.inputs;
  options.wanted_rounds = state.options.wanted_rounds;
  options.records_lanes = true;
  if (trace) {
    options.observers.push_back(&*trace);
    options.work_observers.push_back(&*trace);
  }
  const HistoryFile::Layout layout{.time_factor = experiment::real_time_factor(state.config),
                                   .has_setups = tasks::setup_of(state.config.task) != nullptr};
  if (!state.place) {
    const auto in_memory = state.options.writes_history ? std::make_shared<HistoryFile>(nullptr, layout) : nullptr;
    options.history = in_memory.get();
    job.result = experiment::simulate_as_is(state.config, options);
    if (in_memory) job.result.history = [in_memory](std::ostream& out) { in_memory->write(out); };
    return job;
  }

  experiment::Checkpoints checkpoints{state.place->checkpoints, run_identity(state.config, state.manifest),
                                      state.options.checkpoint_every_s,
                                      [&](const std::string& line) { state.notify(line); },
                                      experiment::audience_of_data(state.config)};
  options.checkpoints = &checkpoints;
  std::optional<experiment::RoundSpool> spool;
  std::optional<HistoryFile> history;
  const bool writes_history = state.options.writes_history ||
                              (state.options.start == RunStart::resume && HistoryFile::exists_beside(checkpoints));
  std::string excess_of_memory;
  const auto simulate = [&] {
    if (writes_history) options.history = &history.emplace(&checkpoints, layout);
    if (state.config.rounds > protocol::RoundHistory::kMaximum) options.spool = &spool.emplace(checkpoints, "run");
    try {
      return experiment::simulate_as_is(state.config, options);
    } catch (const experiment::MemoryLimitExceeded& error) {
      excess_of_memory = error.what();
      return error.take_result();
    }
  };
  if (state.options.start == RunStart::resume) state.set_aside_other_results(checkpoints);
  try {
    job.result = simulate();
  } catch (const experiment::OutdatedCheckpoint& error) {
    spool.reset();
    state.set_aside(checkpoints, error.what());
    if (state.options.ranks->count() > 1)  // The other ranks have begun, and cannot start again.
      throw UserError(fmt::format("{}: repeat the command to compute the run again", job.target.string()));
    job.result = simulate();
  }
  const bool interrupted = job.result.summary.interrupted;
  job.has_checkpoints = interrupted && experiment::Checkpoints::exist_in(state.place->checkpoints);
  const char* const remedy = engine::worker_count(state.config.runtime.threads) > 1
                                 ? "allow more memory or lower --threads,"
                                 : "allow more memory";
  const auto out_of_memory = [&](const std::filesystem::path& saved) {
    return OutOfMemory<RunError>(
        fmt::format("{}; the finished rounds are in {}, so {} and continue with {}", excess_of_memory, saved.string(),
                    remedy, shell_command({"--resume", "--out", job.target.string()})));
  };
  if (interrupted && job.result.summary.rounds == 0) {
    if (excess_of_memory.empty()) return job;
    if (job.has_checkpoints) throw out_of_memory(state.place->checkpoints);
    throw OutOfMemory<UserError>(excess_of_memory + "; no round was finished, so " + remedy + " and start again");
  }
  if (trace) {
    const std::string left_out = trace->finish();
    trace_file->finish();
    if (!left_out.empty()) state.notify(fmt::format("trace.json leaves out {}", left_out));
  }
  if (history) job.result.history = [&](std::ostream& out) { history->write(out); };
  state.store(job);
  if (const std::string line = describe_failed_repeat(state.config, job.directory); !line.empty()) state.notify(line);
  job.result.history = {};
  history.reset();
  job.result.all_rounds = {};  // the spool ends here; the rounds are in rounds.csv
  spool.reset();               // On NFS and Windows, its open file would keep the folder from being removed.
  if (!excess_of_memory.empty()) throw out_of_memory(job.directory);
  if (!interrupted) checkpoints.remove();
  if (!interrupted && job.result.work && job.result.summary.failure.empty())
    tasks::finish_work(*job.result.work, job.directory.string());
  return job;
} catch (const WriteError& error) {
  state_->advise_resuming(error);
  throw;
}

void RunJob::State::advise_resuming(const WriteError& error) const {
  if (!place) return;
  if (!experiment::Checkpoints::exist_in(place->checkpoints))
    throw FailedWrite(error, "there is no checkpoint for --resume, so make room, and start the run again");
  throw FailedWrite(error, fmt::format("a checkpoint is saved, so make room, and repeat the command with {}{}{}",
                                       shell_command({"--resume", "--out", place->target.string()}),
                                       options.start == RunStart::replace ? " and without --force" : "",
                                       options.writes_trace ? " and without --trace" : ""));
}

// Keeps the checkpoints and a copy of the interrupted run under another name.
void RunJob::State::set_aside(experiment::Checkpoints& checkpoints, std::string_view reason) const {
  const std::filesystem::path old = place_for_old_run(place->target), old_checkpoints = old.string() + ".checkpoints";
  std::string kept;
  if (is_run_directory(place->target)) {
    std::filesystem::create_directory(old, place->target);
    platform::copy_folder_access(place->target.c_str(), old.c_str());
    fill_with_run(old, place->target);
    // A finished work of the user's may have written files, which the new code will write again.
    if (place->has_other_code && std::filesystem::exists(old / "state.json")) copy_other_files(old, place->target);
    kept = old.string();
  }
  if (experiment::Checkpoints::exist_in(checkpoints.folder())) {
    checkpoints.move_to(old_checkpoints);
    kept += (kept.empty() ? "" : " and ") + old_checkpoints.string();
  }
  notify(fmt::format(
      "{}: its finished rounds are computed again from config and seed, because {}. The old files are in {}",
      place->target.string(), reason, kept));
}

// Looks at the stored files before the run begins, so that all ranks can take part in the new run.
void RunJob::State::set_aside_other_results(experiment::Checkpoints& checkpoints) const {
  std::string reason = checkpoints.describe_other_results();
  if (reason.empty() && is_run_directory(place->target) && !experiment::Checkpoints::exist_in(checkpoints.folder()))
    reason = describe_other_results(read_manifest(place->target / "manifest.json").results_version);
  if (reason.empty() && place->has_other_code) reason = kOtherPythonCode;
  if (!reason.empty()) set_aside(checkpoints, reason);
}

void RunJob::State::store(RunJobResult& job) {
  RunDirectory& directory = *place->directory;
  manifest.seed = config.seed;
  manifest.digest = job.result.summary.digest;
  manifest.threads = job.result.summary.threads;
  manifest.finished = current_time_utc();
  directory.write(job.result, experiment::resolved_text(config), manifest);
  const WrittenFiles earlier{place->target, options.notify};
  if (options.start == RunStart::resume) earlier.copy_edited_files_of_run();
  if (options.start == RunStart::replace) earlier.copy_added_files_of_run();  // They were added during this run.
  progress.reset();
  job.directory = publish(*place, [this](const std::string& line) { notify(line); });
}

}  // namespace stakemine::report
