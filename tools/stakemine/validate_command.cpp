// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/core/error.hpp"
#include "stakemine/report/config_files.hpp"
#include "stakemine/terminal.hpp"

#include "core/printable.hpp"

#include <fmt/core.h>

namespace stakemine::tools {

int validate_command(const ValidateArguments& arguments) {
  const std::vector<config::Override> overrides = parse_overrides(arguments.sets);
  int status = kDone;
  for (const std::string& file : arguments.configs) {
    try {
      report::validate({.file = file, .overrides = overrides},
                       [&](const std::string& line) { print_note(fmt::format("{}: {}", file, line)); });
      fmt::print("{}: valid\n", printable(file));
    } catch (const UserError& error) {
      print_error(error);
      status = kBadInput;
    }
  }
  return status;
}

}  // namespace stakemine::tools
