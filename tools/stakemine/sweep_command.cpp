// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/profile_command.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/report/sweep_job.hpp"
#include "stakemine/terminal.hpp"

#include "core/shell_command.hpp"
#include "report/answer/findings_of.hpp"
#include "report/answer/goal.hpp"
#include "report/store/program_name.hpp"
#include "report/text/result_text.hpp"

#include <fmt/core.h>

namespace stakemine::tools {

int sweep_command(const SweepArguments& arguments) {
  std::vector<config::Override> overrides = parse_overrides(arguments.sets);
  if (arguments.target) overrides.push_back({{"target"}, *arguments.target});
  if (arguments.seeds) overrides.push_back({{"repetitions"}, *arguments.seeds});
  if (arguments.in_runs) overrides.push_back({{"in_runs"}, report::read_share_of_runs(*arguments.in_runs, "--in-runs")});
  if (arguments.study.json && !arguments.study.part.empty())
    throw UserError("--json and --part: a part has no result of its own; expected one of the two");
  report::SweepOptions how;
  how.threads = arguments.threads.value_or(0);
  if (!arguments.study.part.empty()) how.part = study::Part::parse(arguments.study.part);
  StudyTerminal terminal{arguments.study};
  report::SweepJob job{study::read_sweep_config(arguments.sweep, overrides), how, terminal.options()};
  if (!arguments.study.quiet) std::fputs(job.plan().c_str(), stderr);

  const report::SweepJobResult done = terminal.run(job);
  if (how.part) {
    if (done.is_complete && !arguments.study.quiet)
      fmt::print(stderr, "Part {} of {} is finished. When all are, join them: {}\n", how.part->number, how.part->of,
                 shell_command({report::program_name(), "report", arguments.study.out}));
    return end_study(done, "Interrupted. The finished runs are saved; to continue, repeat the command\n");
  }
  if (!arguments.study.quiet) {
    const auto verbosity = arguments.verbose ? report::Verbosity::verbose : report::Verbosity::brief;
    print_result(report::result_text(report::findings_of(*done.report), verbosity), stream_of_results(arguments.study));
    advise_profile(arguments.sweep, arguments.sets);
    print_files_of_study(done.directory, "sweep.csv");
  }
  print_study_json(arguments.study, done);
  return end_study(done);
}

}  // namespace stakemine::tools
