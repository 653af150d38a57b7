// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/report/whatif_job.hpp"
#include "stakemine/terminal.hpp"

#include "experiment/config/old_formats.hpp"
#include "input/json/json.hpp"
#include "report/results/study_json.hpp"
#include "report/text/table.hpp"

namespace stakemine::tools {

int whatif_command(const WhatIfArguments& arguments) {
  report::WhatIfQuestion question;
  question.file = arguments.config;
  question.target_accuracy = arguments.target;
  question.seeds = arguments.seeds;
  for (const std::string& text : arguments.vary) question.controls.push_back(report::WhatIfControl::parse(text));
  question.config = experiment::parse_config_file(arguments.config);
  for (const config::Override& change : parse_overrides(arguments.sets))
    config::apply_override(question.config, change);
  // Standard output has the path of the page, or else JSON, so the words always go to standard error.
  StudyTerminal terminal{{.out = arguments.out, .command_line = arguments.command_line, .json = true}};
  report::WhatIfJob job{std::move(question), terminal.options()};
  std::fputs(job.plan().c_str(), stderr);

  const report::StudyJobResult done = terminal.run(job);
  if (done.is_complete && arguments.json) {
    print_json([&](std::ostream& out) { report::write_runs_json(out, done.files.at("whatif.csv")); });
    std::fputs(report::path_line("report", job.page().string()).c_str(), stderr);
  } else if (done.is_complete) {
    print_page(job.page());
  }
  return end_study(done, "Interrupted: nothing was written. The same command starts again.\n");
}

}  // namespace stakemine::tools
