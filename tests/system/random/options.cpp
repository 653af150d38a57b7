// SPDX-License-Identifier: Apache-2.0
#include "system/random/options.hpp"

#include <cstdlib>

#include <CLI/CLI.hpp>

namespace stakemine::test {
namespace {

void parse(CLI::App& app, int argc, char** argv) {
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    std::exit(app.exit(error) == 0 ? 0 : 2);
  }
}

}  // namespace

Options parse_run_options(int argc, char** argv) {
  Options options;
  CLI::App app{"Runs random configs in several ways that must not change the result. Status 1 if one does.",
               "random_runs"};
  app.add_option("--seed", options.seed, "All configs follow from it (default: 1)");
  app.add_option("--seconds", options.seconds, "For how long new cases are begun (default: 60)")
      ->check(CLI::PositiveNumber);
  app.add_option("--runs", options.runs, "How many cases instead");
  app.add_option("--case", options.only_case, "Only this case, to replay a failure");
  app.add_option("--times", options.times, "How often each case: signals come at other moments (default: 1)");
  app.add_option("--smaller", options.smaller, "How many smaller configs are tried after a failure, within a minute");
  app.add_option("--program", options.program, "The stakemine program (default: the one of this build)")
      ->check(CLI::ExistingFile);
  app.add_option("--against", options.against,
                 "Another build of it: only the results and the refusals of both are compared")
      ->check(CLI::ExistingFile);
  app.add_flag("--digests", options.digests, "With --against: the digests of events must be equal too");
  app.add_option("--ignore", options.ignored, "With --against: columns, members or files that may differ")
      ->delimiter(',');
  app.add_option("--lifted", options.lifted, "With --against: words of a refusal that only the other build gives");
  app.add_option("--keep", options.keep, "Where failures are kept (default: random_runs.failures)");
  app.add_option("--write", options.write, "Compares nothing, and writes FOLDER/case-N/config.json with its inputs");
  parse(app, argc, argv);
  return options;
}

LawOptions parse_law_options(int argc, char** argv) {
  LawOptions options;
  CLI::App app{"Checks laws between runs on random configs. Status 1 if one is broken.", "random_laws"};
  app.add_option("--seed", options.seed, "All configs follow from it (default: 1)");
  app.add_option("--seconds", options.seconds, "For how long new cases are begun (default: 60)")
      ->check(CLI::PositiveNumber);
  app.add_option("--runs", options.runs, "How many cases instead");
  app.add_option("--first", options.first, "The number of the first case (default: 0)");
  app.add_option("--program", options.program, "The stakemine program (default: the one of this build)")
      ->check(CLI::ExistingFile);
  app.add_option("--keep", options.keep, "Where failures are kept (default: random_laws.failures)");
  parse(app, argc, argv);
  return options;
}

}  // namespace stakemine::test
