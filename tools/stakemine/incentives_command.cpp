// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/profile_command.hpp"
#include "stakemine/report/incentives_job.hpp"
#include "stakemine/terminal.hpp"

#include "report/results/incentives_report.hpp"
#include "report/text/wording.hpp"

#include <iostream>

#include <fmt/core.h>

namespace stakemine::tools {

int incentives_command(const IncentivesArguments& arguments) {
  StudyTerminal terminal{arguments.study};
  std::vector<std::string> sets = arguments.sets;
  if (arguments.seeds) sets.push_back(fmt::format("/game/pairs={}", *arguments.seeds));
  report::IncentivesJob job{read_network(arguments.config, sets, arguments.seed), arguments.threads, terminal.options()};
  if (!arguments.study.quiet) advise_profile(arguments.config, arguments.sets);

  const report::IncentivesJobResult done = terminal.run(job);
  if (done.report && arguments.study.json && arguments.study.reports)
    print_json([&](std::ostream& out) { report::write_incentives_json(out, *done.report); });
  if (done.report && !arguments.study.quiet) {
    fmt::print(stderr, "  tried        {} in {}, {} on {}\n",
               report::plural(done.report->deviations.size(), "deviation"), report::plural(done.report->runs, "run"),
               report::format_duration(done.wall_s), report::plural(done.threads, "thread"));
    print_report_line(done.directory);
  }
  return end_study(done);
}

}  // namespace stakemine::tools
