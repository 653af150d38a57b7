// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/core/ids.hpp"
#include "stakemine/profile_command.hpp"
#include "stakemine/report/manifest.hpp"
#include "stakemine/report/scale_job.hpp"

#include "core/shell_command.hpp"
#include "report/text/scale_terminal.hpp"
#include "report/text/table.hpp"

namespace stakemine::tools {
namespace {

// A config from standard input cannot be repeated by a command alone.
std::string resume_text(const ScaleArguments& arguments, const std::filesystem::path& folder) {
  if (folder.empty()) return {};
  const std::vector<std::string>& given = arguments.study.command_line;
  if (arguments.config == "-" || given.empty()) return resume_hint(folder);
  std::vector<std::string> words;
  for (std::size_t place = 0; place < given.size(); ++place) {
    const std::string& word = given[place];
    const bool names_folder = word == "--out" || word.starts_with("--out=") || (place > 0 && given[place - 1] == "--out");
    if (!names_folder && word != "--force" && word != "--resume") words.push_back(word);
  }
  return report::path_line("resume", shell_command(words) + " " + resume_options(folder)) + resume_hint(folder);
}

}  // namespace

int scale_command(const ScaleArguments& arguments) {
  const auto config = read_network(arguments.config, arguments.sets, arguments.seed, arguments.rounds);
  study::ScaleOptions scale{parse_counts(arguments.nodes, "--nodes", 1, kMaximumMiners), {}, arguments.repetitions};
  if (!arguments.threads.empty())
    for (const std::uint64_t count : parse_counts(arguments.threads, "--threads", 0, report::ScaleJob::kMostThreads))
      scale.threads.push_back(static_cast<std::uint32_t>(count));
  scale.target_accuracy = arguments.target;
  scale.seeks_advice = !arguments.no_advice;
  scale.metrics = arguments.metrics;
  scale.miniature = arguments.miniature;
  scale.budget = arguments.budget;
  StudyTerminal terminal{arguments.study};
  report::ScaleJob job{config, scale, terminal.options()};

  const report::ScaleJobResult done = terminal.run(job);
  if (!arguments.study.quiet) {
    if (arguments.verbose) std::fputs(report::details_text(done.report).c_str(), stream_of_results(arguments.study));
    std::fflush(stdout);
    advise_profile(config);
    print_files_of_study(done.directory, "scale.csv");
  }
  print_study_json(arguments.study, done);
  return end_study(done, resume_text(arguments, done.directory));
}

}  // namespace stakemine::tools
