// SPDX-License-Identifier: Apache-2.0
#include "stakemine/report/stress_job.hpp"

#include "stakemine/core/error.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/experiment/simulate.hpp"
#include "stakemine/input/json_writer.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/study/scale.hpp"

#include "core/platform/crash_catcher.hpp"
#include "core/platform/platform.hpp"
#include "core/platform/thread_room.hpp"
#include "core/printable.hpp"
#include "core/shell_command.hpp"
#include "core/text_stream.hpp"
#include "engine/thread_limits.hpp"
#include "engine/workers.hpp"
#include "experiment/config/config_notes.hpp"
#include "experiment/config/data_audience.hpp"
#include "experiment/run/wall_run.hpp"
#include "experiment/summary/default_notes.hpp"
#include "experiment/summary/input_notes.hpp"
#include "job/run_place.hpp"
#include "job/stress_limits.hpp"
#include "job/stress_repetitions.hpp"
#include "report/answer/findings_of.hpp"
#include "report/store/history_file.hpp"
#include "report/store/output_file.hpp"
#include "report/store/replacing.hpp"
#include "report/store/stored_summary.hpp"
#include "report/text/stress_words.hpp"
#include "report/text/wording.hpp"
#include "stress/own/work_checks.hpp"
#include "stress/own/work_guard.hpp"
#include "tasks/own/own_work_task.hpp"

#include <algorithm>
#include <atomic>
#include <cmath>
#include <cstdio>
#include <map>
#include <utility>

#include <fmt/core.h>

namespace stakemine::report {

// The system under test: a load or a network.
class StressSubject {
 public:
  virtual ~StressSubject() = default;
  [[nodiscard]] virtual std::uint64_t nodes() const = 0;
  [[nodiscard]] virtual std::uint32_t threads() const = 0;
  /// \throws UserError if this number of nodes is not possible.
  virtual void resize(std::uint64_t nodes, std::uint32_t threads) = 0;
  /// Called for each number of nodes, before any test runs.
  virtual void prepare(const stress::StressOptions& /*options*/) {}
  [[nodiscard]] virtual stress::StressCell run(const stress::StressOptions& options) = 0;
  [[nodiscard]] virtual std::string resolved() const = 0;
  [[nodiscard]] virtual StressReport empty_report() const = 0;
  [[nodiscard]] virtual Audience audience() const { return {}; }

  std::function<void(stress::StressCell)> end_process;  ///< as for stress::WorkGuard
  std::function<void(const std::string&)> notify;
};

class LoadSubject final : public StressSubject {
 public:
  LoadSubject(const ConfigInput& input, const StressJobOptions& options) {
    if (!options.replay.empty()) throw UserError("--replay: is for networks; for a load, use --explore");
    std::vector<config::Override> overrides = input.overrides;
    if (options.duration_s || options.messages) {
      overrides.push_back({{"duration"}, options.duration_s ? config::Value{*options.duration_s} : config::Value{}});
      overrides.push_back({{"messages"}, options.messages ? config::Value{*options.messages} : config::Value{}});
    }
    config_ = stress::read_stress_config(input.file, overrides);
  }
  [[nodiscard]] std::uint64_t nodes() const override { return config_.actors; }
  [[nodiscard]] std::uint32_t threads() const override { return config_.runtime.threads; }
  void resize(std::uint64_t nodes, std::uint32_t threads) override {
    config_.actors = nodes;
    config_.runtime.threads = threads;
    if (const auto most = config_.load.make()->maximum_actors(); nodes < 2 || nodes > most)
      throw UserError(
          fmt::format("--nodes: {} is not legal for {}; expected 2 to {}", nodes, config_.load.name(), most));
  }
  [[nodiscard]] stress::StressCell run(const stress::StressOptions& options) override {
    return stress::run_load(config_, options);
  }
  [[nodiscard]] std::string resolved() const override {
    TextStream text;
    config::JsonTextWriter writer{text, config::Layout::indented};
    stress::write_stress_config(config_, writer);
    text << '\n';
    return std::move(text).str();
  }
  [[nodiscard]] StressReport empty_report() const override {
    return {.title = config_.description_text, .load = config_.load.name(), .seed = config_.seed, .cells = {}};
  }

 private:
  stress::StressConfig config_;
};

class NetworkSubject final : public StressSubject {
 public:
  NetworkSubject(const ConfigInput& input, const StressJobOptions& options)
      : network_{.config = input.read_network(), .messages = options.messages, .duration_s = options.duration_s} {
    if (!options.replay.empty()) {
      if (std::filesystem::is_regular_file(options.replay)) network_.replay = text_of(options.replay);
      if (network_.replay.empty())
        throw UserError(fmt::format("--replay: {} is missing or empty; expected the recording.csv of a failed test",
                                    options.replay.string()));
    }
    if (network_.config.runtime.mailbox.when_full != experiment::WhenFull::block)
      throw UserError(
          fmt::format("{}: /runtime/mailbox/when_full: a network can be stressed only with \"block\", since a round "
                      "waits for every message",
                      input.file));
  }
  [[nodiscard]] std::uint64_t nodes() const override { return network_.config.miner_count(); }
  [[nodiscard]] std::uint32_t threads() const override { return network_.config.runtime.threads; }
  void resize(std::uint64_t nodes, std::uint32_t threads) override {
    if (nodes != this->nodes()) study::rescale(network_.config, nodes);
    network_.config.runtime.threads = threads;
    stress::watch_calls(network_.config.task);
  }
  void prepare(const stress::StressOptions& options) override {
    const stress::WorkGuard guard{network_, options, end_process, notify};
    if (tasks::own_work_of(network_.config.task) != nullptr) checks_[nodes()] = stress::check_work(network_, options);
  }
  [[nodiscard]] stress::StressCell run(const stress::StressOptions& options) override {
    if (tasks::own_work_of(network_.config.task) == nullptr) return stress::run_network(network_, options);
    const stress::WorkGuard guard{network_, options, end_process, notify};
    stress::WorkCheck& check = checks_[nodes()];
    stress::StressCell cell = stress::run_network_of_work(network_, check, options);
    // Only the first test of this size counts the checks of the work, and their time.
    check.elapsed_s = 0;
    if (!check.has_mistake()) check.outcomes.clear();
    return cell;
  }
  [[nodiscard]] std::string resolved() const override { return experiment::resolved_text(network_.config); }
  [[nodiscard]] Audience audience() const override { return experiment::audience_of_data(network_.config); }
  [[nodiscard]] StressReport empty_report() const override {
    StressReport report{
        .title = network_.config.description_text, .load = "network", .seed = network_.config.seed, .cells = {}};
    report.runs_users_code = tasks::runs_users_code(network_.config.task);
    // If timing can change the result, the test chooses a delay_scale, so all inputs act as in a simulation.
    report.without_effect = experiment::inputs_without_effect(
        network_.config,
        experiment::timing_decides(network_.config) ? experiment::Clock::simulated : experiment::Clock::wall);
    for (const auto& notes : {input_warnings(), experiment::config_notes(network_.config, network_.config.rounds)})
      for (const experiment::RunNote& note : notes) {
        report.warnings.push_back(note.text);
        report.warning_kinds.push_back(note.kind);
      }
    return report;
  }

 private:
  // The cells keep no summaries of their runs, so the files are read once more.
  [[nodiscard]] experiment::Warnings input_warnings() const {
    const experiment::ExperimentConfig& config = network_.config;
    const InputWarnings warnings;
    try {
      if (!config.files.empty() && !tasks::runs_users_code(config.task)) experiment::check_data(config);
    } catch (const UserError&) {  // The first cell reports it, if it also concerns that cell's size.
    }
    return experiment::warnings_of_inputs(warnings, config);
  }

  stress::NetworkStress network_;
  std::map<std::uint64_t, stress::WorkCheck> checks_;  // of a user's own work, by the number of nodes
};

std::unique_ptr<StressSubject> subject_of(const ConfigInput& input, const StressJobOptions& options) {
  if (input.kind() == ConfigKind::stress) return std::make_unique<LoadSubject>(input, options);
  return std::make_unique<NetworkSubject>(input, options);
}

void check_stress_options(const StressJobOptions& options) {
  constexpr double kLongest_s = 1e6;
  if (const auto duration_s = options.duration_s;
      duration_s && (std::isnan(*duration_s) || *duration_s < kShortestStress_s || *duration_s > kLongest_s))
    throw UserError(
        fmt::format("duration: {} is not legal; expected seconds from {} to 1e6", *duration_s, kShortestStress_s));
  if (options.repetitions < 1 || options.repetitions > kMostStressRepetitions)
    throw UserError(
        fmt::format("repetitions: {} is not legal; expected 1 to {}", options.repetitions, kMostStressRepetitions));
  if (options.repetitions > 1 && !options.replay.empty())
    throw UserError("--repetitions: has no effect with --replay, which measures nothing");
  for (const std::uint64_t count : options.nodes)
    if (count < 1 || count > kMaximumMiners)
      throw UserError(fmt::format("nodes: {} is not legal; expected 1 to {}", count, kMaximumMiners));
  for (const std::uint64_t count : options.threads)
    if (count > kMostStressThreads)
      throw UserError(fmt::format("threads: {} is not legal; expected 0 to {}", count, kMostStressThreads));
}

RunPlace prepare_stress_folder(const ConfigInput& input, const std::filesystem::path& out, Overwrite overwrite,
                               const Audience& audience) {
  if (!out.empty()) {
    RunPlace destination{
        .target = out, .directory = std::make_unique<RunDirectory>(out, overwrite, audience), .checkpoints = {}};
    if (overwrite == Overwrite::replace && input.kind() != ConfigKind::stress)
      check_replacement(destination.directory->target(), FolderKind::run, input.read_network().files);
    return destination;
  }
  const std::string name = input.file.empty() ? "network" : std::filesystem::path{input.file}.stem().string();
  return place_numbered_run(name + "-stress", audience);
}

const stress::StressCell* first_recorded_cell(const StressReport& report) {
  for (const stress::StressCell& cell : report.cells)
    if (cell.failed_run) return &cell;
  return nullptr;
}

void write_stress_files(const RunDirectory& directory, const StressJobResult& result) {
  Manifest whole = result.manifest;
  const auto write = [&](const char* name, const std::function<void(std::ostream&)>& content) {
    OutputFile file{directory.partial() / name};
    content(file);
    file.finish();
    whole.files.push_back({name, file.hash()});
  };
  write("config.json", [&](std::ostream& out) { out << result.config; });
  write("summary.json", [&](std::ostream& out) { write_stress_json(out, result.report); });
  write("stress.csv", [&](std::ostream& out) { write_stress_csv(out, result.report); });
  if (const stress::StressCell* const cell = first_recorded_cell(result.report)) {
    const stress::FailedRun failed = cell->failed_run.value_or(stress::FailedRun{});
    write("recording.csv", [&](std::ostream& out) { out << failed.recording; });
    const auto has_awaited_setup = [](const auto& entry) { return entry.second.setup_wait > Duration{0}; };
    HistoryFile history{nullptr, {.has_setups = std::ranges::any_of(failed.history, has_awaited_setup)}};
    for (const auto& [round, record] : failed.history) history.assignments_ended(round, {&record, 1});
    if (!failed.history.empty()) write("history.csv", [&](std::ostream& out) { history.write(out); });
  }
  write(kFindingsName, [&](std::ostream& out) { findings_of(result.report).write_file(out); });
  write("manifest.json", [&](std::ostream& out) { write_manifest(out, whole); });
  write("report.html",
        [&](std::ostream& out) { render_stress_page(out, result.report, result.config, result.manifest); });
}

// Records the speed over time, in at most kMaxParts parts of equal length.
class SpeedCourse {
 public:
  // Called in regular intervals. The time begins again with each phase of a test; the last one is the measured run.
  void add(const stress::StressProgress& now) {
    if (now.elapsed_s <= elapsed_s_) *this = {};
    elapsed_s_ = now.elapsed_s;
    if (++calls_ % calls_a_part_ != 0) return;
    marks_.push_back(now);
    if (marks_.size() < kMaxParts) return;
    for (std::size_t i = 0; i < marks_.size() / 2; ++i) marks_[i] = marks_[2 * i + 1];
    marks_.resize(marks_.size() / 2);
    calls_a_part_ *= 2;
  }
  [[nodiscard]] std::vector<stress::SpeedAt> take() const {
    std::vector<stress::SpeedAt> parts;
    stress::StressProgress before;
    for (const stress::StressProgress& mark : marks_) {
      if (mark.timed_s <= before.timed_s || mark.timed_messages < before.timed_messages)
        continue;  // Nothing was timed.
      parts.push_back({mark.elapsed_s, static_cast<double>(mark.timed_messages - before.timed_messages) /
                                           (mark.timed_s - before.timed_s)});
      before = mark;
    }
    return parts;
  }

 private:
  static constexpr std::size_t kMaxParts = 200;
  std::vector<stress::StressProgress> marks_;
  std::uint64_t calls_ = 0, calls_a_part_ = 1;
  double elapsed_s_ = 0;
};

struct StressJob::State {
  StressJobOptions options{};
  std::unique_ptr<StressSubject> subject{};
  std::vector<StressLimit> limits{};
  std::optional<RunPlace> destination{};
  StressJobResult result{};
  std::vector<std::vector<stress::StressCell>> finished{};  // [cells that have begun, repetitions]
  std::size_t current_cell = 0;
  std::atomic<bool> is_ending{false};

  [[nodiscard]] stress::StressOptions options_of_test(std::uint64_t repetition, const std::stop_token& stop) const {
    stress::StressOptions test;
    test.stop = stop;
    if (options.chaos_seed) test.chaos = engine::ChaosOptions{.seed = *options.chaos_seed + repetition};
    test.show_check = [this](const std::string& line) {
      if (options.progress && !is_ending) options.progress(line);
    };
    return test;
  }

  [[nodiscard]] stress::StressCell run_test(std::uint64_t nodes, std::uint64_t threads,
                                            stress::StressOptions test) const {
    subject->resize(nodes, static_cast<std::uint32_t>(threads));
    SpeedCourse course;
    test.progress = [&](const stress::StressProgress& now) {
      course.add(now);
      if (!options.progress || is_ending) return;
      std::string line = fmt::format("{} on {}: {}", plural(nodes, "node"),
                                     plural(engine::worker_count(static_cast<unsigned>(threads)), "thread"),
                                     plural(now.messages, now.counts_timers ? "timer" : "message"));
      if (now.timed_s > 0)
        line += ", " + format_count(static_cast<std::uint64_t>(static_cast<double>(now.timed_messages) / now.timed_s)) +
                "/s";
      options.progress(line);
    };
    stress::StressCell cell = subject->run(test);
    cell.course = course.take();
    if (options.cell_finished) options.cell_finished(cell);
    return cell;
  }

  // The cells take turns, so that a change in the machine's load meets all of them. The first test starts even after a
  // stop, and then ends at once, so that a report always has a cell.
  void run_tests(const std::stop_token& stop) {
    for (const std::uint64_t nodes : options.nodes) {
      subject->resize(nodes, static_cast<std::uint32_t>(options.threads.front()));
      subject->prepare(options_of_test(0, stop));
    }
    const std::size_t cells = options.nodes.size() * options.threads.size();
    for (std::uint64_t index = 0; index < cells * options.repetitions; ++index) {
      if (index > 0 && stop.stop_requested()) {
        finished[(index - 1) % cells].back().interrupted = true;
        finished.front().front().unchecked.emplace_back("the tests that had not begun");
        break;
      }
      current_cell = index % cells;
      std::vector<stress::StressCell>& repetitions = index < cells ? finished.emplace_back() : finished[current_cell];
      if (!repetitions.empty() && !repetitions.back().clean()) continue;
      repetitions.push_back(run_test(options.nodes[index % cells / options.threads.size()],
                                     options.threads[index % options.threads.size()],
                                     options_of_test(index / cells, stop)));
    }
  }

  void add_cell(std::span<const stress::StressCell> tests) {
    StressReport& report = result.report;
    report.cells.push_back(combine_repetitions(tests));
    for (const StressLimit& limit : limits) {
      StressLimit::Verdict verdict = limit.judge(tests);
      (verdict.fails ? report.failed_limits : report.kept_limits).push_back(std::move(verdict.line));
    }
  }

  void finish() {
    for (const std::vector<stress::StressCell>& tests : finished)
      if (!tests.empty()) add_cell(tests);
    result.manifest.seed = result.report.seed;
    result.manifest.threads = result.report.cells.back().threads;
    result.manifest.finished = current_time_utc();
    if (destination) {
      if (const stress::StressCell* const cell = first_recorded_cell(result.report)) {
        const std::filesystem::path& folder = destination->target;
        result.report.replay_command =
            shell_command({options.command_line.empty() ? "stakemine" : options.command_line.front(), "stress",
                           (folder / "config.json").string(), "--nodes", std::to_string(cell->nodes), "--replay",
                           (folder / "recording.csv").string()});
      }
      write_stress_files(*destination->directory, result);
      result.target = destination->target;
      result.directory = publish(*destination, options.notify);
    }
  }

  // The thread of run() cannot leave its test meanwhile, because it would wait for the guard that calls this.
  [[noreturn]] void end_process(stress::StressCell failed) {
    is_ending = true;
    std::string unsaid;
    try {
      (finished.empty() ? finished.emplace_back() : finished[current_cell]).push_back(std::move(failed));
      finish();
      if (options.before_exit) {
        options.before_exit(result);
      } else {
        unsaid = stress_conclusion(result.report);
      }
    } catch (const std::exception& error) {
      unsaid = fmt::format("{}stakemine: {}\n", stress_conclusion(result.report), error.what());
    }
    std::fflush(nullptr);
    platform::exit_with_text(printable_lines(unsaid));
  }
};

StressJob::StressJob(const ConfigInput& input, StressJobOptions options) : state_(std::make_unique<State>()) {
  check_stress_options(options);
  State& state = *state_;
  state.subject = subject_of(input, options);
  if (options.nodes.empty()) options.nodes = {state.subject->nodes()};
  if (options.threads.empty()) options.threads = {state.subject->threads()};
  const engine::DefaultThreads most_threads{static_cast<unsigned>(options.threads.front())};
  (void)platform::room_for_threads(0);  // Later calls then count the threads of the watchdogs too.
  if (!options.notify) options.notify = [](const std::string&) {};
  for (const std::string& limit : options.limits) state.limits.emplace_back(limit);
  state.result.config = state.subject->resolved();
  state.result.report = state.subject->empty_report();
  state.result.report.chaos_seed = options.chaos_seed;
  state.result.report.cores = platform::usable_cores();
  // This finds an impossible size before the first test runs.
  for (const std::uint64_t count : options.nodes)
    state.subject->resize(count, static_cast<std::uint32_t>(options.threads.front()));
  if (options.out)
    state.destination =
        prepare_stress_folder(input, resolve_own_link(*options.out), options.overwrite, state.subject->audience());
  state.options = std::move(options);
}

StressJob::~StressJob() = default;

StressJobResult StressJob::run(const std::stop_token& stop) {
  State& state = *state_;
  const engine::DefaultThreads most_threads{static_cast<unsigned>(std::ranges::max(state.options.threads))};
  StressJobResult& result = state.result;
  result.manifest = begin_manifest(state.options.command_line);
  state.subject->end_process = [&state](stress::StressCell failed) { state.end_process(std::move(failed)); };
  state.subject->notify = state.options.notify;
  state.run_tests(stop);
  state.finish();
  return std::move(result);
}

std::string stress_conclusion(const StressReport& report) {
  return stress_text(report, Verbosity::verbose);
}

}  // namespace stakemine::report
