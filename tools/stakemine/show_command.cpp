// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/commands.hpp"
#include "stakemine/terminal.hpp"

#include "report/job/show.hpp"

#include <cstdint>
#include <iostream>

#include <CLI/CLI.hpp>

namespace stakemine::tools {

void add_show(CLI::App& app, ShowArguments& arguments) {
  CLI::App& show = *app.add_subcommand("show", "Print what happened in one round of a run, or to one miner.");
  show.add_option("run", arguments.run, "The folder of the run")->required()->type_name("DIR");
  const auto add_index = [&](const char* name, std::optional<std::uint64_t>& index, const char* help) {
    const auto read = [name, &index](const CLI::results_t& words) {
      index = parse_count(words.front(), name, UINT64_MAX);
      return true;
    };
    show.add_option(name, read, help)->type_name("UINT");
  };
  add_index("--round", arguments.round, "The round, from 1 (default: the slowest, or with --miner all)");
  add_index("--miner", arguments.miner, "The miner's number in miners.csv (default: all)");
}

int show_command(const ShowArguments& arguments) {
  report::show_run({.run = arguments.run, .round = arguments.round, .miner = arguments.miner, .notify = print_note},
                   std::cout);
  return kDone;
}

}  // namespace stakemine::tools
