// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/commands.hpp"
#include "stakemine/config/shipped_configs.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/early_warnings.hpp"
#include "stakemine/help_command.hpp"
#include "stakemine/help_layout.hpp"
#include "stakemine/option_kinds.hpp"
#include "stakemine/profile_command.hpp"
#include "stakemine/ranks/launched_ranks.hpp"
#include "stakemine/ranks/launched_study.hpp"
#include "stakemine/shard_work.hpp"
#include "stakemine/study_options.hpp"
#include "stakemine/terminal.hpp"

#include "core/input_notes.hpp"
#include "core/platform/single_heap.hpp"
#include "core/platform/thread_room.hpp"
#include "engine/thread_limits.hpp"
#include "report/store/program_name.hpp"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <new>
#include <optional>
#include <string>
#include <string_view>

#include <CLI/CLI.hpp>
#include <fmt/core.h>

namespace stakemine::tools {
namespace {

void add_run(CLI::App& app, RunArguments& arguments) {
  CLI::App& run =
      *app.add_subcommand("run", "Simulate a network and write the results, with a report page, to a folder.");
  add_config(run, "config", arguments.config, "The config of the network (JSON file)");
  run.add_option("--set", arguments.sets, "Set one value of the config (null: its default); may be repeated")
      ->type_name("/POINTER=VALUE")
      ->allow_extra_args(false);
  add_number(run, "--seed", arguments.seed, "Use this seed instead of the config's");
  add_number(run, "--rounds", arguments.rounds, "Number of rounds, instead of the config's");
  add_number(run, "--threads", arguments.threads, "Number of threads (0: one per core)");
  run.add_option("--clock", arguments.clock,
                 "virtual (simulated time, deterministic) or wall (real threads and real time)")
      ->type_name("virtual|wall");
  add_target(run, arguments.target, "Report when the test accuracy reaches this value");
  run.add_option("--out", arguments.out,
                 "The folder for the results (default: runs/<config>-<k> with the first free k)")
      ->type_name("DIR");
  run.add_flag("--resume", arguments.resume, "Continue an interrupted run of the same config");
  run.add_option("--checkpoint-every", arguments.checkpoint_every,
                 "Time between checkpoints for --resume (default: 30 s; 0: one after every round)")
      ->type_name("SECONDS");
  run.add_option("--watchdog", arguments.watchdog,
                 "Under mpirun or srun: end the run if a rank is silent for this time (default: 10 s)")
      ->type_name("SECONDS");
  run.add_flag("--history", arguments.history,
               "Also write history.csv, the times and the outcome of every assignment");
  run.add_flag("--trace", arguments.trace,
               "Also write trace.json, a timeline of the miners for Perfetto (virtual clock only)");
  run.add_flag("--force", arguments.force, "Replace the folder if it exists");
  run.add_flag("--verbose", arguments.verbose, "Print all lines of the summary, not only those that matter most");
  run.add_flag("--quiet", arguments.quiet, "Print no progress and no summary");
  run.add_flag("--json", arguments.json, "Print summary.json to standard output");
}

void add_hub(CLI::App& app, HubArguments& arguments) {
  CLI::App& hub = *app.add_subcommand(
      "hub", "Serve a page for this machine's user: change a network and see what happens, watch and compare runs.");
  hub.add_option("folder", arguments.folder, "The folder with the runs")->capture_default_str()->type_name("DIR");
  add_number(hub, "--port", arguments.port, "The port on this machine (0: a free one)")
      ->default_str(std::to_string(arguments.port));
  hub.add_option("--url", arguments.url,
                 "Also accept this address, at which a proxy shows the hub, such as https://host/proxy/8765/")
      ->type_name("URL");
  add_number(hub, "--threads", arguments.threads, "Number of threads of each simulation (0: as its config says)");
}

void add_stress(CLI::App& app, StressArguments& arguments) {
  CLI::App& stress = *app.add_subcommand(
      "stress", "Test the engine under maximum load and check its invariants; status 1 if one is violated.");
  add_config(stress, "config", arguments.config, "A stress file or the config of a network (JSON file)");
  stress.add_option("--duration", arguments.duration,
                    "Duration of the test, in seconds or with a unit, such as \"2 min\"");
  add_number(stress, "--messages", arguments.messages, "Approximate number of messages");
  add_number(stress, "--repetitions", arguments.repetitions, "Repeat each test, to show the spread of its speed");
  stress
      .add_option("--threads", arguments.threads,
                  "Numbers of threads (0: one per core); may exceed the number of cores")
      ->type_name("N,N,...");
  stress.add_option("--nodes", arguments.nodes, "Numbers of actors of a traffic pattern, or of miners of a network")
      ->type_name("N,N,...");
  add_number(
      stress, "--chaos", arguments.chaos,
      "Disturb the threads by random delays, pauses and restarts; in a network, also lose and duplicate messages")
      ->type_name("SEED");
  stress.add_option("--replay", arguments.replay, "Instead, replay the recording.csv of a failed test of a network")
      ->type_name("FILE");
  add_number(stress, "--explore", arguments.explore,
             "Instead, run this many repeatable schedules of a stress file on one thread, and reduce a failure to a small example")
      ->type_name("SCHEDULES");
  add_number(stress, "--schedule", arguments.schedule, "With --explore: number of the first schedule (default: 0)");
  add_number(
      stress, "--depth", arguments.depth,
      "With --explore: 0 for random walks, d for d ordering constraints at a time (default: both, d from 1 to 4)");
  stress.add_option("--set", arguments.sets, "Set one value of the config (null: its default); may be repeated")
      ->type_name("/POINTER=VALUE")
      ->allow_extra_args(false);
  stress
      .add_option("--fail-if", arguments.limits,
                  "Exit with status 1 if this is true of any run, such as \"p99 > 1 ms\"; may be repeated")
      ->type_name("CONDITION")
      ->allow_extra_args(false);
  add_number(stress, "--seed", arguments.seed, "Use this seed instead of the config's");
  stress.add_option("--out", arguments.out, "The folder for the results (default: runs/<config>-stress-<k>)")
      ->type_name("DIR");
  stress.add_flag("--force", arguments.force, "Replace the folder if it exists");
  stress.add_flag("--quiet", arguments.quiet, "Print no progress and no summary");
  stress.add_flag("--verbose", arguments.verbose, "Also list the invariants that held");
  stress.add_flag("--json", arguments.json, "Print summary.json instead of the table");
}

void add_table_format(CLI::App& command, std::vector<std::string>& settings) {
  command
      .add_option("--format", settings,
                  "Set separator, decimal_comma, encoding, header_line or sheet (default: as the file shows)")
      ->allow_extra_args(false)
      ->type_name("KEY=VALUE");
}

void add_inspect(CLI::App& app, InspectArguments& arguments) {
  CLI::App& inspect = *app.add_subcommand(
      "inspect", "Show what a file holds, and print a config that uses it.");
  inspect.add_option("file", arguments.files, "A table, LIBSVM file or topology. Several are logs, or one for each miner")
      ->required()
      ->type_name("FILE");
  inspect.add_option("--as", arguments.kind, "What the rows of the file are (default: guessed)")
      ->type_name("nodes|links|pings|trace|tasks|weights|data|regression|classification");
  inspect
      .add_option("--column", arguments.columns,
                  "Give a column a role, as in miner=site. A name alone has the durations, stakes or pings")
      ->allow_extra_args(false)
      ->type_name("[ROLE=]NAME");
  inspect.add_option("--label", arguments.label, "The column to predict (default: guessed from names and values)")
      ->type_name("COLUMN");
  inspect
      .add_option("--miners", arguments.miners,
                  "The column that says who holds a row, such as the hospital (default: guessed from names)")
      ->type_name("COLUMN");
  add_table_format(inspect, arguments.format);
}

void add_predict(CLI::App& app, PredictArguments& arguments) {
  CLI::App& predict = *app.add_subcommand(
      "predict", "Apply the trained model of a run to a CSV file and print the predictions as CSV.");
  predict.add_option("run", arguments.run, "The folder of the run, or its model.json")->required()->type_name("DIR");
  predict.add_option("file", arguments.file, "The table: CSV or xlsx")->required()->type_name("FILE");
  predict.add_option("--id", arguments.id, "A column to copy to the predictions, such as the patient's identifier")
      ->type_name("COLUMN");
  predict.add_option("--out", arguments.out, "File for the predictions (default: standard output)")->type_name("FILE");
  predict
      .add_option("--threshold", arguments.threshold,
                  "For two classes: the least score of a positive row (default: as in the run)")
      ->type_name("X");
  add_table_format(predict, arguments.format);
  predict
      .add_option("--date-order", arguments.date_order,
                  "year_first, day_first or month_first (default: as the file shows)")
      ->type_name("ORDER");
}

void add_report(CLI::App& app, ReportArguments& report) {
  CLI::App* report_app =
      app.add_subcommand("report", "Create the page of a run or study again, or compare several runs or scaling studies.");
  report_app->add_option("directories", report.directories, "Folders with results")->required()->type_name("DIR...");
  report_app->add_option("--out", report.out, "File for a comparison (default: comparison[-<k>].html)")
      ->type_name("FILE");
  report_app->add_option("--figures", report.figures, "Folder for all charts and tables as files (needs Chromium)")
      ->type_name("DIR");
}

void add_diff(CLI::App& app, DiffArguments& diff) {
  CLI::App* diff_app = app.add_subcommand(
      "diff", "Show the differences between two runs or two studies; status 0 if there are none, else 1.");
  diff_app->add_option("left", diff.left, "Folder of the first run or study")->required()->type_name("DIR");
  diff_app->add_option("right", diff.right, "Folder of the second")->required()->type_name("DIR");
  diff_app->add_flag("--no-events", diff.without_events, "Do not repeat the runs to find the first event that differs");
}

void add_validate(CLI::App& app, ValidateArguments& validate) {
  CLI::App* validate_app = app.add_subcommand(
      "validate",
      "Check configs, sweep files and stress files; status 0 if all are valid and their data exist, else 2.");
  add_config(*validate_app, "configs", validate.configs, "Files to check").type_name("CONFIG...");
  validate_app->add_option("--set", validate.sets, "Set one value of each file (null: its default); may be repeated")
      ->type_name("/POINTER=VALUE")
      ->allow_extra_args(false);
}

void add_new(CLI::App& app, NewArguments& arguments) {
  app.add_subcommand("new", "Print a config to start from, which runs from any folder: stakemine new >my.json")
      ->add_option("shipped", arguments.shipped,
                   "A config that comes with the program, such as sizing/cheapest; see \"list configs\"")
      ->capture_default_str()
      ->type_name("SHIPPED");
}

void add_explain(CLI::App& app, ExplainArguments& explain) {
  CLI::App* explain_app = app.add_subcommand(
      "explain", "Show every field of a config, sweep file or stress file with its value and meaning.");
  add_config(*explain_app, "config", explain.config, "The file");
  explain_app->add_option("--set", explain.sets, "Set one value of the file; may be repeated")
      ->type_name("/POINTER=VALUE")
      ->allow_extra_args(false);
}

void add_list(CLI::App& app, ListArguments& list) {
  app.add_subcommand("list", "List the rules, behaviours and models that a config can choose, with their sources.")
      ->add_option("family", list.family,
                   "Explain only this family, such as aggregation; or \"configs\", which come with the program")
      ->type_name("FAMILY");
}

void add_calc(CLI::App& app, CalcArguments& calc) {
  CLI::App* calc_app = app.add_subcommand(
      "calc",
      "Apply one part of the simulator to your own numbers: reads a JSON request and prints a JSON response.\n" +
          calc_topics());
  calc_app->set_help_flag();
  calc_app->add_flag("-h,--help", calc.help, "Print this text, or with a topic an example of a request");
  calc_app->add_option("topic", calc.topic, "What to compute (see above)")->type_name("TOPIC");
  calc_app->add_option("--in", calc.in, "File with the request (default: standard input)")->type_name("FILE");
}

void add_help(CLI::App& app, HelpArguments& help) {
  CLI::App* help_app = app.add_subcommand("help", "Print the options of a command.");
  help_app->add_option("command", help.command, "The command (default: list all)")->type_name("COMMAND");
  help_app->add_flag("--man", help.man, "Print the man page instead");
}

void add_completion(CLI::App& app, std::string& shell) {
  app.add_subcommand("completion", "Print the script that makes a shell complete these commands.")
      ->add_option("shell", shell, "The shell")
      ->required()
      ->type_name("bash|zsh|fish");
}

struct SchemaArguments {
  bool markdown = false, of_sweeps = false, of_stress = false;
};

void add_schema(CLI::App& app, SchemaArguments& schema) {
  CLI::App* schema_app = app.add_subcommand("schema", "Print the JSON Schema (draft 2020-12) of configs, for editors.");
  schema_app->add_flag("--markdown", schema.markdown, "Print the reference page instead");
  schema_app->add_flag("--sweep", schema.of_sweeps, "Describe sweep files instead of configs");
  schema_app->add_flag("--stress", schema.of_stress, "Describe stress files instead of configs");
}

int print_schema(const SchemaArguments& schema) {
  const SchemaOf of = schema.of_sweeps ? SchemaOf::sweep : schema.of_stress ? SchemaOf::stress : SchemaOf::network;
  return schema_command(schema.markdown ? SchemaForm::reference_page : SchemaForm::json_schema, of);
}

bool simulates_in_one_process(const CLI::App& command) {
  const std::string& name = command.get_name();
  return name == "whatif" || name == "stress" || name == "hub" || name == "profile";
}

int dispatch(int argc, char** argv) {
  CLI::App app{"stakemine simulates networks in which miners train a model together and work in proportion to stake.",
               report::program_name()};
  app.formatter(std::make_shared<HelpLayout>());
  app.set_version_flag("--version", std::string{"stakemine "} + STAKEMINE_VERSION);
  app.require_subcommand(1);

  std::map<const CLI::App*, std::function<int()>> commands;
  std::string group = "Simulate and test";
  // Adds a subcommand. Its arguments live as long as `commands`.
  const auto add = [&]<class Arguments>(void (*declare)(CLI::App&, Arguments&), auto command) -> Arguments& {
    const auto arguments = std::make_shared<Arguments>();
    declare(app, *arguments);
    commands[app.get_subcommands({}).back()->group(group)] = [arguments, command] { return command(*arguments); };
    return *arguments;
  };
  const std::vector<std::string> command_line(argv, argv + argc);
  add(add_run, run_command).command_line = command_line;
  add(add_scale, on_launched_ranks(scale_command)).study.command_line = command_line;
  add(add_sweep, on_launched_ranks(sweep_command)).study.command_line = command_line;
  add(add_plan, on_launched_ranks(plan_command)).study.command_line = command_line;
  add(add_incentives, on_launched_ranks(incentives_command)).study.command_line = command_line;
  add(add_whatif, whatif_command).command_line = command_line;
  add(add_stress, stress_command).command_line = command_line;
  add(add_profile, profile_command);
  group = "Look at results";
  add(add_hub, hub_command);
  add(add_report, report_command).command_line = command_line;
  add(add_show, show_command);
  add(add_diff, diff_command);
  add(add_predict, predict_command);
  group = "Write configs";
  add(add_new, new_command);
  add(add_validate, validate_command);
  add(add_inspect, inspect_command);
  add(add_explain, explain_command);
  add(add_schema, print_schema);
  add(add_list, list_command);
  group = "Other commands";
  add(add_calc, [&](const CalcArguments& calc) -> int {
    if (!calc.help || !calc.topic.empty()) return calc_command(calc);
    std::fputs(app.get_subcommand("calc")->help(app.get_name()).c_str(), stdout);
    return kDone;
  });
  add(add_completion, completion_command);
  add(add_help, [&](const HelpArguments& help) { return help_command(app, help); });

  // The scripts of `completion` call this. Its words are no arguments, so they are not parsed.
  if (argc > 2 && std::string_view{argv[1]} == "complete") return complete_command(app, {argv + 3, argv + argc});

  if (argc == 1) {
    std::fputs(app.help().c_str(), stderr);
    return kBadInput;
  }
  if (argc > 1 && argv[1][0] != '-') check_command(app, argv[1]);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? kDone : kBadInput;
  }
  const CLI::App* const chosen = app.get_subcommands().front();
  if (simulates_in_one_process(*chosen)) refuse_launched_copies(chosen->get_name());
  std::optional<WarningsOnce> once;
  for (const char* const with_result : {"run", "scale", "sweep", "plan", "incentives", "stress"})
    if (chosen->get_name() == with_result) once.emplace();
  return commands.at(chosen)();
}

/// Checks that the whole output was written. Returns `status`, or kFailed if it was kDone and writing failed.
int check_output(int status) {
  if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return status;
  std::fprintf(stderr, "stakemine: cannot write to standard output: %s\n", std::strerror(output_error()));
  return status == kDone ? static_cast<int>(kFailed) : status;
}

}  // namespace
}  // namespace stakemine::tools

int stakemine::detail::run_commands_of_program(int argc, char** argv, const char* mpi_plug_in) {
  if (argc > 0) report::program_name() = argv[0];
  return run_commands(argc, argv, mpi_plug_in);
}

int stakemine::detail::run_commands(int argc, char** argv, const char* mpi_plug_in) {
  platform::fit_heaps_to_address_limit();
  engine::keep_limit_of_workers();
  const platform::OwnThreads of_command;  // oneTBB may still start workers after a run has ended.
  tools::further_plug_in() = mpi_plug_in;
  // A closed pipe must not end a study halfway, and a limit on file sizes must be reported as a write error.
  std::signal(SIGPIPE, SIG_IGN);
  std::signal(SIGXFSZ, SIG_IGN);
  tools::explain_termination_at_limits();
  const stakemine::InputListener notes{tools::print_input_line};
  try {
    tools::filter_standard_streams();
    tools::fit_results_to_terminal();
    return tools::check_output(tools::dispatch(argc, argv));
  } catch (const std::exception& error) {
    tools::print_error(error);
    return tools::exit_status_of(error);
  }
}
