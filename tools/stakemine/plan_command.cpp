// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/profile_command.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/report/plan_job.hpp"
#include "stakemine/report/sizing_job.hpp"
#include "stakemine/terminal.hpp"

#include "config/json_file.hpp"
#include "core/shell_command.hpp"
#include "input/json/json.hpp"
#include "job/own_figures.hpp"
#include "job/work_metric_names.hpp"
#include "report/answer/findings_of.hpp"
#include "report/store/program_name.hpp"
#include "report/store/short_path.hpp"
#include "report/text/result_text.hpp"
#include "report/text/table.hpp"

#include <cstdio>
#include <filesystem>

#include <fmt/core.h>

namespace stakemine::tools {
namespace {

// The options change the sweep file, and --require adds to its conditions.
study::SweepConfig sweep_of_plan(const PlanArguments& arguments) {
  std::vector<config::Override> overrides = parse_overrides(arguments.sets, arguments.seed);
  if (arguments.seeds) overrides.push_back({{"repetitions"}, *arguments.seeds});
  if (arguments.rounds) overrides.push_back({{"set", "/rounds"}, *arguments.rounds});
  if (!arguments.least.empty() || !arguments.most.empty()) {
    overrides.push_back({{"least"}, arguments.least.empty() ? config::Value{} : config::Value{arguments.least}});
    overrides.push_back({{"most"}, arguments.most.empty() ? config::Value{} : config::Value{arguments.most}});
  }
  study::SweepConfig sweep = study::read_sweep_config(arguments.config, overrides);
  if (arguments.require.empty()) return sweep;
  config::Value::Array conditions;
  for (const std::string& condition : sweep.require.value_or(std::vector<std::string>{}))
    conditions.emplace_back(condition);
  for (const std::string& condition : arguments.require) {
    if (report::figures_of_study({}, {&condition, 1}).empty())
      (void)report::read_requirement(report::with_work_metric(condition), "--require");
    conditions.emplace_back(condition);
  }
  overrides.push_back({{"require"}, conditions});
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

int plan_sweep_file(const PlanArguments& arguments) {
  StudyTerminal terminal{arguments.study};
  report::SizingJob job{sweep_of_plan(arguments),
                        {.threads = arguments.threads.value_or(0),
                         .verbosity = arguments.verbose ? report::Verbosity::verbose : report::Verbosity::brief},
                        terminal.options()};
  const report::SizingJobResult done = terminal.run(job);
  if (!arguments.study.quiet) print_result(done.text);
  if (!arguments.study.quiet) advise_profile(arguments.config, arguments.sets);
  if (!arguments.study.quiet) print_files_of_plan(done);
  const int status = end_study(done);
  return status == kDone && done.outcome == study::PlanOutcome::out_of_reach ? kFailed : status;
}

}  // namespace

int plan_command(const PlanArguments& arguments) {
  constexpr std::uint64_t kUsualSeeds = 5;
  if (study::is_sweep_file(arguments.config)) return plan_sweep_file(arguments);
  if (arguments.least.empty() == arguments.most.empty()) {
    (void)config::parse_json_file(arguments.config);  // It may be a sweep file with a mistake.
    throw UserError(
        "plan: expected one of --least and --most, such as --least /network/hub/servers=1,64, or else a sweep file");
  }
  const auto range = arguments.most.empty() ? report::PlanRange::parse(study::PlanGoal::least, arguments.least)
                                            : report::PlanRange::parse(study::PlanGoal::most, arguments.most);
  if (arguments.require.empty()) throw UserError(R"(plan: expected --require, such as --require "round_s <= 20 s")");
  StudyTerminal terminal{arguments.study};
  report::PlanJob job{{.network = {.file = arguments.config,
                                   .overrides = parse_overrides(arguments.sets, arguments.seed, arguments.rounds)},
                       .range = range,
                       .require = arguments.require.front(),
                       .seeds = arguments.seeds.value_or(kUsualSeeds),
                       .threads = arguments.threads,
                       .also_require = {arguments.require.begin() + 1, arguments.require.end()}},
                      terminal.options()};
  const report::PlanJobResult done = terminal.run(job);
  const auto verbosity = arguments.verbose ? report::Verbosity::verbose : report::Verbosity::brief;
  if (!arguments.study.quiet) print_result(report::result_text(report::findings_of(done.report), verbosity));
  if (!arguments.study.quiet && done.report.assumes_work) advise_profile(arguments.config, arguments.sets);
  if (!arguments.study.quiet) print_files_of_plan(done);
  const int status = end_study(done);
  return status == kDone && !done.report.result.meets ? kFailed : status;
}

}  // namespace stakemine::tools
