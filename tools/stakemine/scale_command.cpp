// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/profile_command.hpp"
#include "stakemine/report/scale_job.hpp"

#include "report/text/scale_terminal.hpp"

namespace stakemine::tools {

int scale_command(const ScaleArguments& arguments) {
  const auto config = read_network(arguments.config, arguments.sets, arguments.seed, arguments.rounds);
  study::ScaleOptions scale{parse_counts(arguments.nodes, "--nodes", 1, kMaximumMiners), {}, arguments.repetitions};
  if (!arguments.threads.empty())
    for (const std::uint64_t count : parse_counts(arguments.threads, "--threads", 0, report::ScaleJob::kMostThreads))
      scale.threads.push_back(static_cast<std::uint32_t>(count));
  scale.target_accuracy = arguments.target;
  scale.seeks_advice = !arguments.no_advice;
  scale.metrics = arguments.metrics;
  StudyTerminal terminal{arguments.study};
  report::ScaleJob job{config, scale, terminal.options()};

  const report::ScaleJobResult done = terminal.run(job);
  if (!arguments.study.quiet) {
    if (arguments.verbose) std::fputs(report::details_text(done.report).c_str(), stdout);
    std::fflush(stdout);
    advise_profile(config);
    print_files_of_study(done.directory, "scale.csv");
  }
  return end_study(done);
}

}  // namespace stakemine::tools
