// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/report/catalog.hpp"

#include "report/text/table.hpp"

#include <iostream>
#include <sstream>
#include <string>

#include <unistd.h>

namespace stakemine::tools {
namespace {

// Two spaces separate a name from its description, which continues in its own column. A heading has no such gap.
std::string wrapped_entry(const std::string& line) {
  const std::size_t text = line.find_first_not_of(' ', line.find("  ", 1));
  if (text == std::string::npos) return report::wrapped_lines("", line, 0);
  const std::string name = line.substr(0, text);
  return report::wrapped_lines(name, line.substr(text), report::width_of_text(name));
}

}  // namespace

// Scripts read one entry from each line, and the list of results is Markdown.
int list_command(const ListArguments& arguments) {
  const bool wraps = ::isatty(STDOUT_FILENO) == 1 && arguments.family != "results";
  std::istringstream lines{report::list_text(arguments.family, shipped_folder())};
  for (std::string line; std::getline(lines, line);) std::cout << (wraps ? wrapped_entry(line) : line + '\n');
  return kDone;
}

}  // namespace stakemine::tools
