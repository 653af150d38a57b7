// SPDX-License-Identifier: Apache-2.0
#include "stakemine/commands.hpp"
#include "stakemine/report/folder_diff.hpp"
#include "stakemine/terminal.hpp"

#include <iostream>

namespace stakemine::tools {

int diff_command(const DiffArguments& arguments) {
  const report::DiffOptions options{
      .left = arguments.left, .right = arguments.right, .finds_event = !arguments.without_events, .notify = print_note};
  return report::diff(options, std::cout).differs ? kFailed : kDone;
}

}  // namespace stakemine::tools
