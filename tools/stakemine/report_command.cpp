// SPDX-License-Identifier: Apache-2.0
#include "stakemine/commands.hpp"
#include "stakemine/figures.hpp"
#include "stakemine/report/stored_page.hpp"
#include "stakemine/terminal.hpp"

#include "core/printable.hpp"
#include "engine/signals.hpp"
#include "report/results/conclusions.hpp"

#include <iostream>
#include <optional>

namespace stakemine::tools {

int report_command(const ReportArguments& arguments) {
  std::optional<FigureFolder> figures;
  if (!arguments.figures.empty()) figures.emplace(arguments.figures);
  const std::filesystem::path page = report::write_stored_page({.folders = arguments.directories,
                                                                .out = arguments.out,
                                                                .command_line = arguments.command_line,
                                                                .notify = print_note,
                                                                .runs_scripts = figures.has_value()});
  if (arguments.directories.size() > 1) print_result(report::result_of_page(page), stderr);
  print_page(page);
  if (!figures) return kDone;
  std::stop_source interrupt;
  const engine::InterruptHandler handler{interrupt};
  const auto paths = figures->save(page, interrupt.get_token());
  if (!paths) {
    print_note("Interrupted: no figure was written.");
    return kInterrupted;
  }
  for (const std::filesystem::path& path : *paths) std::cout << printable(path.string()) << '\n';
  return kDone;
}

}  // namespace stakemine::tools
