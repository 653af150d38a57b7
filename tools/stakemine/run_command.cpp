// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/commands.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/experiment/config.hpp"
#include "stakemine/profile_command.hpp"
#include "stakemine/ranks/cost_estimate.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/run_job.hpp"
#include "stakemine/report/stored_run.hpp"
#include "stakemine/study/estimate.hpp"
#include "stakemine/terminal.hpp"

#include "core/platform/free_memory.hpp"
#include "core/platform/single_heap.hpp"
#include "core/shell_command.hpp"
#include "engine/parallel_meter.hpp"
#include "engine/signals.hpp"
#include "engine/workers.hpp"
#include "experiment/summary/warning_kinds.hpp"
#include "report/answer/run_topics.hpp"
#include "report/store/program_name.hpp"
#include "report/store/tables.hpp"
#include "report/text/progress.hpp"
#include "report/text/result_text.hpp"
#include "report/text/wording.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <optional>
#include <stop_token>

#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::tools {
namespace {

class ShowProgress final : public experiment::ProgressObserver {
 public:
  explicit ShowProgress(StatusLine& status) : status_(status) {}
  void round_finished(const protocol::RoundRecord& record) override {
    status_.update([&](report::Progress& progress) { progress.round(record); });
  }
  void comparison_begins(const std::string& what, std::uint64_t number, std::uint64_t total) override {
    status_.update([&](report::Progress& progress) { progress.begin_comparison(what, number, total); });
  }

 private:
  StatusLine& status_;
};

std::vector<config::Override> overrides_of(const RunArguments& arguments) {
  std::vector<config::Override> overrides = parse_overrides(arguments.sets);
  if (arguments.seed) overrides.push_back({{"seed"}, *arguments.seed});
  if (arguments.rounds) overrides.push_back({{"rounds"}, *arguments.rounds});
  if (arguments.threads) overrides.push_back({{"runtime", "threads"}, std::uint64_t{*arguments.threads}});
  if (arguments.clock) overrides.push_back({{"runtime", "clock"}, *arguments.clock});
  return overrides;
}

double checkpoint_interval_s(const RunArguments& arguments) {
  constexpr double kUsual_s = 30;
  return arguments.checkpoint_every.empty() ? kUsual_s
                                            : parse_seconds(arguments.checkpoint_every, "--checkpoint-every", 0);
}

report::RunStart start_of(const RunArguments& arguments) {
  if (arguments.resume && arguments.force) throw UserError("--resume and --force: expected one of the two");
  if (arguments.resume) return report::RunStart::resume;
  return arguments.force ? report::RunStart::replace : report::RunStart::fresh;
}

/// Says what is left of an interrupted run, and how to continue.
std::string interruption_note(const experiment::ExperimentConfig& config, const report::RunJobResult& job) {
  if (job.has_checkpoints)
    return fmt::format("Interrupted. The finished rounds are saved; to continue, repeat the command with {}\n",
                       resume_options(job.target));
  if (job.result.summary.rounds == 0)
    return "Interrupted before a round had ended: nothing was kept. The same command starts again.\n";
  if (config.runtime.clock == experiment::Clock::wall)
    return "Interrupted: the finished rounds were kept. A run on the wall clock can't be resumed.\n";
  return fmt::format(
      "Interrupted: the finished rounds were kept, but no checkpoint; the same command with {} starts the run again.\n",
      resume_options(job.target));
}

experiment::ExperimentConfig config_of(const RunArguments& arguments) {
  if (arguments.target && !(*arguments.target >= 0 && *arguments.target <= 1))
    throw UserError(fmt::format("--target: {} is not legal; expected a test accuracy from 0 to 1", *arguments.target));
  return experiment::read_config(arguments.config, overrides_of(arguments));
}

void print_left_out(const experiment::ExperimentConfig& config) {
  std::string line;
  for (const std::string& item : config.not_modelled.value_or(std::vector<std::string>{}))
    line += (line.empty() ? "note: the config does not model: " : "; ") + item;
  if (!line.empty()) print_note(line);
}

bool is_slowed_by_imbalance(const experiment::RunResult& result) {
  constexpr double kMuchOfTheTime = 0.5;
  const auto& lost = result.summary.imbalance;
  return lost && lost->mismatch + lost->rounding > kMuchOfTheTime &&
         report::has_notable_imbalance(report::JudgedRun{result});
}

// The stored config has all changes of the command line, so `scale` examines this very network.
void advise_scale(const experiment::ExperimentConfig& config, const report::RunJobResult& done) {
  const auto has_remedies = [](const std::string& kind) {
    return experiment::warning_kind(kind).remedies == experiment::Remedies::by_scale;
  };
  const auto has_sybils = [](const experiment::MinerGroup& group) { return group.identities > 1; };
  if ((std::ranges::none_of(done.result.summary.warning_kinds, has_remedies) && !is_slowed_by_imbalance(done.result)) ||
      config.runtime.clock == experiment::Clock::wall || std::ranges::any_of(config.miners, has_sybils))
    return;
  const std::string file = (done.directory / "config.json").string(), nodes = std::to_string(config.miner_count());
  print_result("  remedies     " + shell_command({report::program_name(), "scale", file, "--nodes", nodes}) + '\n');
}

// \param cost null for a single rank.
int run_and_print(const RunArguments& arguments, experiment::ExperimentConfig network,
                  const std::stop_source& interrupt, Ranks& ranks, CostEstimate* cost) {
  report::ProgressStyle style = report::ProgressStyle::detect(STDERR_FILENO);
  if (arguments.quiet) style.form = report::ProgressStyle::Form::silent;
  StatusLine status{style, network.rounds};
  ShowProgress observer{status};
  std::optional<StatusLine::Timer> timer{std::in_place, status};
  report::RunJob job{std::move(network),
                     {.out = std::filesystem::path{arguments.out},
                      .start = start_of(arguments),
                      .writes_trace = arguments.trace,
                      .checkpoint_every_s = checkpoint_interval_s(arguments),
                      .time_limit_s = std::nullopt,
                      .target_accuracy = arguments.target,
                      .command_line = arguments.command_line,
                      .progress = &observer,
                      .notify = print_note,
                      .observers = std::vector<protocol::RoundObserver*>(cost != nullptr ? 1 : 0, cost),
                      .ranks = &ranks,
                      .writes_history = arguments.history}};
  const experiment::ExperimentConfig& config = job.config();
  const engine::InterruptHandler handler{interrupt};
  const report::RunJobResult done = job.run(interrupt.get_token());
  timer.reset();
  if (done.was_complete) {
    const std::string reason = report::dead_end(done.result.summary);
    print_note(done.directory.string() + ": the run " + (reason.empty() ? "is already complete" : reason) +
               "; nothing to resume");
    return kDone;
  }
  const bool interrupted = done.result.summary.interrupted;
  // This precedes the result, because mpirun 5 can join a part of a long result to a later message.
  if (cost != nullptr && !arguments.quiet && !interrupted) std::fputs(cost->describe(done.result).c_str(), stderr);
  if (!done.directory.empty()) {
    if (arguments.json) {
      print_json([&](std::ostream& out) { report::write_summary_json(out, done.result.summary); });
    } else if (!arguments.quiet) {
      const auto verbosity = arguments.verbose ? report::Verbosity::verbose : report::Verbosity::brief;
      print_result(report::with_config_name(std::filesystem::path{config.file}.stem().string(),
                                            report::closing_summary(done.result, {}, verbosity)));
      advise_scale(config, done);
      if (!arguments.verbose) print_left_out(config);
      advise_profile(config);
      print_report_line(done.directory, stdout);
    }
  }
  if (interrupted) std::fputs(interruption_note(config, done).c_str(), stderr);
  if (interrupted) return kInterrupted;
  if (const std::string reason = report::dead_end(done.result.summary); !reason.empty()) {
    print_note(reason);
    return kFailed;
  }
  return done.directory == done.target ? kDone : kFailed;
}

// Each thread's heap may keep freed memory, and grows in steps of 64 MB.
bool has_room_for_heaps(const experiment::ExperimentConfig& config, unsigned threads) {
  constexpr double kHeapBytes = 64 << 20;
  const double bytes = 2 * study::estimate(config).memory_bytes + threads * kHeapBytes;
  return bytes <= usable_memory_bytes() && bytes <= config.runtime.memory_limit_bytes.value_or(bytes);
}

void prepare_heaps(const experiment::ExperimentConfig& config) {
  constexpr std::uint64_t kLargeRunMiners = 15'000, kSingleHeapMiners = 50'000;
  const unsigned threads = engine::worker_count(config.runtime.threads);
  const bool is_large = config.miner_count() >= kLargeRunMiners;
  // Two threads hardly wait for one heap, unless their loops allocate often.
  const bool allocates_often = config.task.name() == "own" || config.exchange.pattern.name() == "tree" ||
                               config.runtime.clock == experiment::Clock::wall;
  if ((threads > 1 && !is_large) || (threads > 2 && !has_room_for_heaps(config, threads))) return;
  if (threads == 1 || (threads == 2 && config.miner_count() >= kSingleHeapMiners && !allocates_often))
    platform::use_single_heap();
  platform::keep_freed_memory();
  if (is_large) platform::expect_large_arrays();
}

// tests/bench/cores_bench.py reads these lines.
int run_and_measure(const RunArguments& arguments, const experiment::ExperimentConfig& config,
                    const std::stop_source& interrupt) {
  if (config.runtime.threads != 1 || config.runtime.clock == experiment::Clock::wall)
    throw UserError(
        "STAKEMINE_MEASURE_PARALLEL_WORK: measures one thread in virtual time; unset it, or add --threads 1 "
        "and use the virtual clock");
  engine::ParallelMeter meter;
  const int status = run_and_print(arguments, config, interrupt, Ranks::single(), nullptr);
  const engine::ParallelMeter::Seconds least_s = meter.least_s();
  for (std::size_t i = 0; i < least_s.size(); ++i)
    std::cerr << fmt::format("cores {}: at least {:.4f} s\n", engine::ParallelMeter::kCores[i], least_s[i]);
  return status;
}

}  // namespace

int run_command(const RunArguments& arguments) {
  const double watchdog_s = parse_watchdog(arguments.watchdog);
  const std::stop_source interrupt;
  MessagePort* const port = open_port_if_launched(Polling::yields_core);
  if (port == nullptr) {
    experiment::ExperimentConfig config = config_of(arguments);
    prepare_heaps(config);
    if (std::getenv("STAKEMINE_MEASURE_PARALLEL_WORK") != nullptr) return run_and_measure(arguments, config, interrupt);
    return run_and_print(arguments, std::move(config), interrupt, Ranks::single(), nullptr);
  }

  const engine::InterruptHandler handler{interrupt};
  LaunchedRanks ranks{*port, watchdog_s, interrupt};
  return ranks.run([&]() -> int {
    experiment::ExperimentConfig config = config_of(arguments);
    const bool chooses_threads = config.runtime.threads == 0;
    if (chooses_threads) config.runtime.threads = ranks.cores();
    if (chooses_threads && ranks.is_first() && !arguments.quiet) std::fputs(ranks.describe_binding().c_str(), stderr);
    CostEstimate cost{ranks};
    if (ranks.is_first()) return run_and_print(arguments, std::move(config), interrupt, ranks, &cost);
    (void)report::RunJob{std::move(config), {.out = std::nullopt, .ranks = &ranks}}.run();
    return kDone;
  });
}

}  // namespace stakemine::tools
