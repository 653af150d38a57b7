// SPDX-License-Identifier: Apache-2.0
#include "stakemine/commands.hpp"
#include "stakemine/core/audience.hpp"
#include "stakemine/report/inspection.hpp"
#include "stakemine/terminal.hpp"

#include "config/table_format.hpp"
#include "input/table/table_reader.hpp"

#include <iostream>
#include <string>

#include <unistd.h>

namespace stakemine::tools {

int inspect_command(const InspectArguments& arguments) {
  report::Inspection inspection;
  {
    const HeldNotes after_guess;
    report::InspectOptions options{.file = arguments.files.front(),
                                   .label = arguments.label,
                                   .miners = arguments.miners,
                                   .format = config::parse_table_format(arguments.format),
                                   .more_files = {arguments.files.begin() + 1, arguments.files.end()},
                                   .kind = report::parse_file_kind(arguments.kind)};
    for (const std::string& column : arguments.columns) report::state_column(options, column);
    inspection = report::inspect(options);
    std::cerr << inspection.guess;
  }
  std::cerr << inspection.description
            << "A config to start from follows; save it, for example as network.json, and run it with "
               "\"stakemine run network.json\".\n\n";
  // The config quotes the texts that count as missing values.
  for (const std::string& file : arguments.files) Audience::of(file).close_file(STDOUT_FILENO, "standard output");
  print_json([&](std::ostream& out) { out << inspection.config; });
  return kDone;
}

}  // namespace stakemine::tools
