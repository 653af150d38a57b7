// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/profile_command.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/report/plan_job.hpp"
#include "stakemine/terminal.hpp"

#include "config/json_file.hpp"
#include "core/shell_command.hpp"
#include "input/json/json.hpp"
#include "job/own_figures.hpp"
#include "job/work_metric_names.hpp"
#include "report/answer/goal.hpp"
#include "report/store/program_name.hpp"
#include "report/store/short_path.hpp"
#include "report/store/stored_summary.hpp"
#include "report/text/table.hpp"

#include <cstdio>
#include <filesystem>

#include <fmt/core.h>

namespace stakemine::tools {
namespace {

std::optional<double> share_of_plan(const PlanArguments& arguments) {
  if (!arguments.in_runs) return std::nullopt;
  return report::read_share_of_runs(*arguments.in_runs, "--in-runs");
}

report::Verbosity verbosity_of_plan(const PlanArguments& arguments) {
  return arguments.verbose ? report::Verbosity::verbose : report::Verbosity::brief;
}

// The options change the sweep file, and --require adds to its conditions.
study::SweepConfig sweep_of_plan(const PlanArguments& arguments) {
  std::vector<config::Override> overrides = parse_overrides(arguments.sets, arguments.seed);
  if (arguments.seeds) overrides.push_back({{"repetitions"}, *arguments.seeds});
  if (arguments.rounds) overrides.push_back({{"set", "/rounds"}, *arguments.rounds});
  if (!arguments.least.empty() || !arguments.most.empty()) {
    overrides.push_back({{"least"}, arguments.least.empty() ? config::Value{} : config::Value{arguments.least}});
    overrides.push_back({{"most"}, arguments.most.empty() ? config::Value{} : config::Value{arguments.most}});
  }
  const study::SweepConfig sweep = study::read_sweep_config(arguments.config, overrides);
  config::Value::Array conditions;
  for (const std::string& condition : sweep.require.value_or(std::vector<std::string>{}))
    conditions.emplace_back(condition);
  for (const std::string& condition : arguments.require) {
    if (report::figures_of_study({}, {&condition, 1}).empty())
      (void)report::read_requirement(report::with_work_metric(condition), "--require");
    conditions.emplace_back(condition);
  }
  if (!arguments.require.empty()) overrides.push_back({{"require"}, conditions});
  if (const std::optional<double> share = share_of_plan(arguments)) overrides.push_back({{"in_runs"}, *share});
  return study::read_sweep_config(arguments.config, overrides);  // This checks all conditions together.
}

// The run of the answer has a complete config.
void print_files_of_plan(const report::StudyJobResult& done) {
  const std::string config = report::short_path_of(done.directory / "meets" / "config.json");
  std::string lines = '\n' + report::path_line("table", (done.directory / "plan.csv").string());
  if (std::error_code ignored; done.is_complete && std::filesystem::exists(config, ignored))
    lines += report::path_line("answer", shell_command({report::program_name(), "run", config}));
  std::fputs(lines.c_str(), stderr);
  print_report_line(done.directory);
}

report::PlanQuestion question_of_plan(const PlanArguments& arguments) {
  constexpr std::uint64_t kUsualSeeds = 5;
  if (arguments.least.empty() == arguments.most.empty()) {
    (void)config::parse_json_file(arguments.config);  // It may be a sweep file with a mistake.
    throw UserError(
        "plan: expected one of --least and --most, such as --least /network/hub/servers=1,64, or else a sweep file");
  }
  const auto range = arguments.most.empty() ? report::PlanRange::parse(study::PlanGoal::least, arguments.least)
                                            : report::PlanRange::parse(study::PlanGoal::most, arguments.most);
  if (arguments.require.empty()) throw UserError(R"(plan: expected --require, such as --require "round_s <= 20 s")");
  return {.network = {.file = arguments.config,
                      .overrides = parse_overrides(arguments.sets, arguments.seed, arguments.rounds)},
          .range = range,
          .require = arguments.require.front(),
          .seeds = arguments.seeds.value_or(kUsualSeeds),
          .threads = arguments.threads,
          .also_require = {arguments.require.begin() + 1, arguments.require.end()},
          .in_runs = share_of_plan(arguments),
          .verbosity = verbosity_of_plan(arguments)};
}

report::PlanJobResult run_plan(const PlanArguments& arguments, StudyTerminal& terminal) {
  if (!study::is_sweep_file(arguments.config)) {
    report::PlanJob job{question_of_plan(arguments), terminal.options()};
    return terminal.run(job);
  }
  const report::SizingOptions how{.threads = arguments.threads.value_or(0), .verbosity = verbosity_of_plan(arguments)};
  report::SizingJob job{sweep_of_plan(arguments), how, terminal.options()};
  return terminal.run(job);
}

}  // namespace

int plan_command(const PlanArguments& arguments) {
  StudyTerminal terminal{arguments.study};
  const report::PlanJobResult done = run_plan(arguments, terminal);
  if (!arguments.study.quiet) {
    print_result(done.text, stream_of_results(arguments.study));
    if (done.assumes_work) advise_profile(arguments.config, arguments.sets);
    print_files_of_plan(done);
  }
  if (arguments.study.json && arguments.study.reports)
    print_json([&](std::ostream& out) { out << report::text_of(done.directory / "summary.json"); });
  const int status = end_study(done);
  return status == kDone && done.outcome == study::PlanOutcome::out_of_reach ? kFailed : status;
}

}  // namespace stakemine::tools
