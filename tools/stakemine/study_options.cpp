// SPDX-License-Identifier: Apache-2.0
#include "stakemine/study_options.hpp"

#include "stakemine/option_kinds.hpp"

#include <optional>
#include <string>

namespace stakemine::tools {
namespace {

void add_study(CLI::App& app, StudyArguments& arguments, const std::string& name) {
  app.add_option("--out", arguments.out, "The folder of the study (default: runs/" + name + "-<k>)")->type_name("DIR");
  app.add_flag("--resume", arguments.resume, "Continue an interrupted run of the same study");
  app.add_option("--watchdog", arguments.watchdog,
                 "Under mpirun or srun: how long a rank may be silent (default: 10 s)")
      ->type_name("SECONDS");
  app.add_flag("--force", arguments.force, "Start the study again if its folder exists");
  app.add_flag("--quiet", arguments.quiet, "Print no progress and no summary");
  app.add_flag("--json", arguments.json, "Print the result as JSON to standard output");
}

void add_in_runs(CLI::App& app, std::optional<std::string>& share) {
  app.add_option_function<std::string>(
         "--in-runs", [&share](const std::string& text) { share = text; },
         "The conditions must hold in this share of the runs, such as 95% (default: for the means)")
      ->type_name("SHARE");
}

}  // namespace

void add_scale(CLI::App& app, ScaleArguments& arguments) {
  CLI::App& scale =
      *app.add_subcommand("scale",
                          "Simulate a network at several sizes, and search for the best size and settings.\n"
                          "The search makes hundreds of runs, and stores its answer as decision.json.");
  add_config(scale, "config", arguments.config, "The config of the network (JSON file)");
  scale
      .add_option(
          "--nodes", arguments.nodes,
          "Numbers of miners; all groups change in proportion. For weak scaling, give the task shards_per_miner")
      ->required()
      ->type_name("N,N,...");
  scale.add_option("--threads", arguments.threads, "Numbers of threads (0: one per core)")->type_name("N,N,...");
  add_number(scale, "--seeds,--repetitions", arguments.repetitions,
             "Number of seeds per network size (default: up to 5, with at most 100,000 miners in total)");
  scale.add_option("--set", arguments.sets, "Set one value of the config (null: its default); may be repeated")
      ->type_name("/POINTER=VALUE")
      ->allow_extra_args(false);
  add_number(scale, "--seed", arguments.seed, "First seed of the repetitions, instead of the config's");
  add_number(scale, "--rounds", arguments.rounds, "Number of rounds, instead of the config's");
  const auto set_clock = [&arguments](const std::string& name) { arguments.sets.push_back("/runtime/clock=" + name); };
  scale.add_option_function<std::string>("--clock", set_clock, "virtual, or wall to measure rounds on real threads")
      ->type_name("virtual|wall");
  add_target(scale, arguments.target, "Rank the sizes by the time until the test accuracy reaches this value");
  scale
      .add_option("--metric", arguments.metrics,
                  "Add a figure of `stakemine list results` to the curve; may be repeated")
      ->type_name("FIGURE")
      ->allow_extra_args(false);
  add_number(scale, "--miniature", arguments.miniature,
             "Screen designs on copies of the network with about so many miners (default: 400)");
  add_number(scale, "--budget", arguments.budget,
             "Messages that the search may simulate (default: 25 times the curve's, at least 1e7)");
  scale.add_flag("--no-advice", arguments.no_advice, "Make only the curve, and try no changes of the config");
  scale.add_flag("--verbose", arguments.verbose, "Also print all changes and limits, and the cost of simulating");
  add_study(scale, arguments.study, "<config>-scale");
}

void add_sweep(CLI::App& app, SweepArguments& arguments) {
  CLI::App& sweep =
      *app.add_subcommand("sweep", "Simulate all combinations of config values with several seeds and compare them.");
  add_config(sweep, "sweep", arguments.sweep,
             R"(The sweep file, such as {"base": "my-network.json", "repetitions": 10, "metrics": ["test_accuracy"], )"
             R"("axes": [{"pointer": "/aggregation", "values": ["mean", "trimmed_mean"]}]})")
      .type_name("SWEEP");
  sweep.add_option("--set", arguments.sets, "Set one value of the sweep file (null: its default); may be repeated")
      ->type_name("/POINTER=VALUE")
      ->allow_extra_args(false);
  add_number(sweep, "--seeds", arguments.seeds, "Number of seeds for each cell, instead of the file's repetitions");
  add_in_runs(sweep, arguments.in_runs);
  add_number(sweep, "--threads", arguments.threads, "Number of threads (0: one per core)");
  add_target(sweep, arguments.target,
             "Report when the test accuracy reaches this value, instead of the sweep file's target");
  sweep
      .add_option(
          "--part", arguments.study.part,
          "Run only this part of the sweep. All parts share --out, at once or one after another, on any machine; "
          "then join them with `stakemine report DIR`")
      ->type_name("K/N");
  sweep.add_flag("--verbose", arguments.verbose, "Also print more cells, all metrics, and differences to the baseline");
  add_study(sweep, arguments.study, "<sweep>");
}

void add_plan(CLI::App& app, PlanArguments& arguments) {
  CLI::App& plan = *app.add_subcommand("plan", "Find the best design, or value of one field, that meets conditions.");
  add_config(plan, "config", arguments.config,
             "A sweep file with least or most, such as sizing/cheapest, or the config of a network");
  plan.add_option("--least", arguments.least,
                  "The field and its range; a lower value is better. For a sweep file: a figure")
      ->type_name("/POINTER=LOW,HIGH");
  plan.add_option("--most", arguments.most, "The same if a higher value is better")->type_name("/POINTER=LOW,HIGH");
  plan.add_option("--require", arguments.require,
                  R"(A number of summary.json and its limit: "round_s <= 20 s"; may be repeated)")
      ->type_name("CONDITION")
      ->allow_extra_args(false);
  add_in_runs(plan, arguments.in_runs);
  add_number(plan, "--seeds", arguments.seeds, "Number of seeds for each value (default: 5, or the sweep file's)");
  plan.add_option("--set", arguments.sets, "Set one value of the file (null: its default); may be repeated")
      ->type_name("/POINTER=VALUE")
      ->allow_extra_args(false);
  add_number(plan, "--seed", arguments.seed, "The first of these seeds, instead of the config's");
  add_number(plan, "--rounds", arguments.rounds, "Number of rounds, instead of the config's");
  add_number(plan, "--threads", arguments.threads, "Number of threads (0: one per core)");
  plan.add_flag("--verbose", arguments.verbose, "Also print the other designs that were tried");
  add_study(plan, arguments.study, "<config>-plan");
}

void add_whatif(CLI::App& app, WhatIfArguments& arguments) {
  CLI::App& whatif = *app.add_subcommand(
      "whatif", "Write a page with sliders that shows how the result changes if some values of a config change.");
  add_config(whatif, "config", arguments.config, "The config of the network (JSON file)");
  whatif
      .add_option(
          "--vary", arguments.vary,
          "A field and the values of its slider; may be repeated. All combinations are simulated, at most 1,000")
      ->required()
      ->type_name("/POINTER=V1,V2,...")
      ->allow_extra_args(false);
  add_target(whatif, arguments.target, "The test accuracy to reach")->default_str(fmt::format("{}", arguments.target));
  add_number(whatif, "--seeds", arguments.seeds, "Number of seeds for each combination")
      ->default_str(std::to_string(arguments.seeds));
  whatif.add_option("--set", arguments.sets, "Set one value of the config (null: its default); may be repeated")
      ->type_name("/POINTER=VALUE")
      ->allow_extra_args(false);
  whatif.add_flag("--json", arguments.json, "Print the runs as JSON to standard output");
  whatif.add_option("--out", arguments.out, "The page's file (default: <config>-whatif[-<k>].html)")->type_name("FILE");
}

void add_incentives(CLI::App& app, IncentivesArguments& arguments) {
  CLI::App& incentives = *app.add_subcommand(
      "incentives",
      "Find out whether honest work pays best, how much stake an attack needs, and which rule prevents it.");
  add_config(incentives, "config", arguments.config, "The config of the network (JSON file)");
  incentives.add_option("--set", arguments.sets, "Set one value of the config (null: its default); may be repeated")
      ->type_name("/POINTER=VALUE")
      ->allow_extra_args(false);
  add_number(incentives, "--seed", arguments.seed, "Use this seed instead of the config's");
  add_number(incentives, "--threads", arguments.threads, "Number of threads (0: one per core)");
  add_number(incentives, "--seeds", arguments.seeds,
             "Most seeds for a deviation: 64, 256 or 1024 (default: the config's /game/pairs)");
  add_study(incentives, arguments.study, "<config>-incentives");
}

}  // namespace stakemine::tools
