// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/commands.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/terminal.hpp"

#include "job/show.hpp"

#include <cstdint>
#include <iostream>

#include <CLI/CLI.hpp>

namespace stakemine::tools {

void add_show(CLI::App& app, ShowArguments& arguments) {
  CLI::App& show = *app.add_subcommand("show", "Print what happened in one round of a run, or to one miner.");
  show.add_option("run", arguments.run, "The folder of the run")->required()->type_name("DIR");
  const auto read_round = [&arguments](const CLI::results_t& words) {
    arguments.round = parse_count(words.front(), "--round", UINT64_MAX);
    return true;
  };
  const auto read_miner = [&arguments](const CLI::results_t& words) {
    try {
      arguments.miner = parse_count(words.front(), "--miner", UINT64_MAX);
    } catch (const UserError&) {
      if (words.front().empty()) throw;
      arguments.miner_name = words.front();
    }
    return true;
  };
  show.add_option("--round", read_round, "The round, from 1 (default: the slowest, or with --miner all)")
      ->type_name("UINT");
  show.add_option("--miner", read_miner, "The miner's number or name in miners.csv (default: all)")->type_name("TEXT");
}

int show_command(const ShowArguments& arguments) {
  report::show_run({.run = arguments.run,
                    .round = arguments.round,
                    .miner = arguments.miner,
                    .notify = print_note,
                    .miner_name = arguments.miner_name},
                   std::cout);
  return kDone;
}

}  // namespace stakemine::tools
