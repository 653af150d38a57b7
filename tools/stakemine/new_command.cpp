// SPDX-License-Identifier: Apache-2.0
#include "stakemine/command_parts.hpp"
#include "stakemine/report/catalog.hpp"
#include "stakemine/shard_work.hpp"

#include <iostream>

namespace stakemine::tools {

int new_command(const NewArguments& arguments) {
  // The shipped configs have their own tasks, which a program with a custom workload refuses.
  if (tasks::WorkScope::current() != nullptr && arguments.shipped == NewArguments{}.shipped) {
    std::cout << R"({"seed": 1, "rounds": 3, "miners": [{"count": 8}]})" << '\n';
    return kDone;
  }
  std::cout << report::shipped_config_text(arguments.shipped, shipped_folder());
  return kDone;
}

}  // namespace stakemine::tools
