// SPDX-License-Identifier: Apache-2.0
// The program `stakemine` is the command line without any own work.
#include "stakemine/members.hpp"

int main(int argc, char** argv) {
  return stakemine::detail::run_commands(argc, argv, "");
}
