// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/early_warnings.hpp"
#include "stakemine/report/stress_job.hpp"
#include "stakemine/terminal.hpp"

#include "core/platform/now_ns.hpp"
#include "engine/signals.hpp"
#include "report/text/stress_words.hpp"

#include <iostream>
#include <stop_token>

#include <fmt/core.h>
#include <unistd.h>

namespace stakemine::tools {
namespace {

report::StressJobOptions stress_options(const StressArguments& arguments) {
  report::StressJobOptions options{
      .messages = arguments.messages,
      .chaos_seed = arguments.chaos,
      .limits = arguments.limits,
      .out = arguments.out,
      .overwrite = arguments.force ? report::Overwrite::replace : report::Overwrite::refuse,
      .command_line = arguments.command_line,
      .notify = print_note,
      .replay = arguments.replay,
      .repetitions = arguments.repetitions.value_or(1)};
  if (!arguments.duration.empty())
    options.duration_s = parse_seconds(arguments.duration, "--duration", report::kShortestStress_s);
  if (!arguments.nodes.empty()) options.nodes = parse_counts(arguments.nodes, "--nodes", 1, kMaximumMiners);
  if (!arguments.threads.empty())
    options.threads = parse_counts(arguments.threads, "--threads", 0, report::kMostStressThreads);
  return options;
}

}  // namespace

int stress_command(const StressArguments& arguments) {
  if (arguments.explore) return explore_command(arguments);
  if (arguments.schedule || arguments.depth)
    throw UserError(
        fmt::format("{}: works only together with --explore", arguments.schedule ? "--schedule" : "--depth"));
  report::ConfigInput input{.file = arguments.config, .overrides = parse_overrides(arguments.sets)};
  if (arguments.seed) input.overrides.push_back({{"seed"}, *arguments.seed});
  report::StressJobOptions options = stress_options(arguments);
  const bool shows_table = !arguments.quiet && !arguments.json;
  // Elsewhere than on a terminal, only a test that lasts shows its progress.
  constexpr std::int64_t kQuiet_ns = 5'000'000'000;
  const report::ProgressStyle style = report::ProgressStyle::detect(STDERR_FILENO);
  report::Progress progress{STDERR_FILENO, style, 0};
  const std::int64_t first_ns = now_ns() + (style.form == report::ProgressStyle::Form::bar ? 0 : kQuiet_ns);
  if (!arguments.quiet)
    options.progress = [&](const std::string& line) {
      if (now_ns() >= first_ns) progress.note(line);
    };
  const auto show = [&](const report::StressJobResult& done) {
    progress.finish();
    const auto verbosity = arguments.verbose ? report::Verbosity::verbose : report::Verbosity::brief;
    if (shows_table) print_result(report::stress_text(done.report, verbosity));
    if (arguments.json) print_json([&](std::ostream& out) { report::write_stress_json(out, done.report); });
    if (!shows_table || !has_one_output())
      for (const std::string& failure : done.report.failed_limits) fmt::print(stderr, "failed  {}\n", failure);
    if (shows_table) std::fputc('\n', stderr);
    if (!arguments.quiet) print_report_line(done.directory);
  };
  options.before_exit = show;
  report::StressJob job{input, std::move(options)};
  std::stop_source interrupt;
  const engine::InterruptHandler handler{interrupt};
  const report::StressJobResult done = job.run(interrupt.get_token());
  show(done);
  if (!done.passed() || done.directory != done.target) return kFailed;
  return interrupt.stop_requested() ? kInterrupted : kDone;
}

}  // namespace stakemine::tools
