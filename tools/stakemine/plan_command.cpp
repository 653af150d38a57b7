// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/plan_job.hpp"

#include "core/printable.hpp"

#include <fmt/core.h>

namespace stakemine::tools {

int plan_command(const PlanArguments& arguments) {
  if (arguments.least.empty() == arguments.most.empty())
    throw UserError("plan: expected one of --least and --most, such as --least /network/hub/servers=1,64");
  StudyTerminal terminal{arguments.study};
  report::PlanJob job{
      {.network = {.file = arguments.config,
                   .overrides = parse_overrides(arguments.sets, arguments.seed, arguments.rounds)},
       .range = arguments.most.empty() ? report::PlanRange::parse(study::PlanGoal::least, arguments.least)
                                       : report::PlanRange::parse(study::PlanGoal::most, arguments.most),
       .require = arguments.require,
       .seeds = arguments.seeds,
       .threads = arguments.threads},
      terminal.options()};
  const report::PlanJobResult done = terminal.run(job);
  if (!arguments.study.quiet) {
    fmt::print("{}{}", report::terminal_text(report::answer_of(done.report)), report::plan_table(done.report));
    std::fflush(stdout);
    fmt::print(stderr, "\nPage: {0}/report.html\nTable: {0}/plan.csv\n", printable(done.directory.string()));
  }
  const int status = end_study(done);
  return status == kDone && !done.report.result.meets ? kFailed : status;
}

}  // namespace stakemine::tools
