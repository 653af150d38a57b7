// SPDX-License-Identifier: Apache-2.0
#include "stakemine/experiment/simulate.hpp"

#include <iostream>

int main() {
  namespace experiment = stakemine::experiment;
  std::cout
      << experiment::simulate(experiment::read_config("_deps/stakemine-src/configs/quickstart.json")).summary.digest
      << '\n';
}
