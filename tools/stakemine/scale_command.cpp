// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/profile_command.hpp"
#include "stakemine/report/closing_summary.hpp"
#include "stakemine/report/scale_job.hpp"

#include "core/printable.hpp"

#include <fmt/core.h>

namespace stakemine::tools {

int scale_command(const ScaleArguments& arguments) {
  const auto config = read_network(arguments.config, arguments.sets, arguments.seed, arguments.rounds);
  study::ScaleOptions scale{parse_counts(arguments.nodes, "--nodes", 1, kMaximumMiners), {}, arguments.repetitions};
  if (!arguments.threads.empty())
    for (const std::uint64_t count : parse_counts(arguments.threads, "--threads", 0, report::ScaleJob::kMostThreads))
      scale.threads.push_back(static_cast<std::uint32_t>(count));
  StudyTerminal terminal{arguments.study};
  report::StudyJobOptions options = terminal.options();
  options.found = nullptr;  // The table follows the answer.
  report::ScaleJob job{config, scale, options};

  const report::ScaleJobResult done = terminal.run(job);
  if (!arguments.study.quiet) {
    std::string text = report::terminal_text(report::answer_of(done.report)) + report::scale_table_head();
    for (std::uint64_t cell = 0; cell < done.report.simulator.cells.size(); ++cell)
      text += report::scale_table_line(done.report, cell);
    text += "\n" + report::limits_table(done.report) + "\n";
    for (const std::string& sentence : report::describe(done.report)) text += report::wrapped_text(sentence);
    std::fputs(text.c_str(), stdout);
    std::fflush(stdout);
    fmt::print(stderr, "\nPage: {0}/report.html\nTable: {0}/scale.csv\nAdvice: {0}/advice.json\n",
               printable(done.directory.string()));
    advise_profile(config);
  }
  return end_study(done);
}

}  // namespace stakemine::tools
